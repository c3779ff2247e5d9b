/**
 * Caches the full CIB for agents that query it repeatedly. To check that the cached copy is
 * current, each query fetches one small section and compares the CIB version. The copy expires
 * after a minute, because version numbers can repeat after `quorate recover`.
 */
import type { QuorateClient } from "@quorate/client";

type Answer = Awaited<ReturnType<QuorateClient["cibQuery"]>>;

const CACHE_TTL_MS = 60_000;

export function withCibCache(client: QuorateClient, nowMs: () => number): QuorateClient {
  let known: { readonly answer: Answer; readonly sinceMs: number } | null = null;

  async function isStill({ answer, sinceMs }: NonNullable<typeof known>): Promise<boolean> {
    if (nowMs() - sinceMs > CACHE_TTL_MS) return false;
    return isSame(await client.cibQuery("crm_config"), answer);
  }

  return {
    ...client,
    async cibQuery(section = "all", options = {}) {
      if (section !== "all" || options.latest === true) return client.cibQuery(section, options);
      if (known !== null && (await isStill(known))) return known.answer;
      const answer = await client.cibQuery("all");
      known = { answer, sinceMs: nowMs() };
      return answer;
    },
  };
}

function isSame(one: Answer, other: Answer): boolean {
  const of = ({ version, dc, haveQuorum }: Answer): string =>
    JSON.stringify([version.adminEpoch, version.epoch, version.numUpdates, dc, haveQuorum]);
  return of(one) === of(other);
}
