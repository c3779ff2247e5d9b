/**
 * Builds the part of a diagnostic report that lists this node's near misses. A near miss is a
 * period of several heartbeat intervals in which a peer was silent or this node's membership
 * service did not run. The list comes from the membership service, so it is available even if the
 * policy-engine does not answer.
 */
import { once } from "node:events";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  membershipReportFromProto,
} from "@quorate/wire";
import type { ReportPart } from "./collect.ts";

type Report = Pick<ReturnType<typeof membershipReportFromProto>, "node" | "nearMisses">;

const TIMEOUT_MS = 10_000;

/**
 * Returns the report part that lists near misses. `address` is the policy-engine's Unix socket; the
 * membership service's socket is in the same directory.
 */
export function nearMissPart(address: string, wallMs: () => number): ReportPart {
  const membership = address.replace(/[^/:]*$/, "membership.sock");
  return { name: "near-misses.txt", make: () => readNearMisses(membership, wallMs) };
}

async function readNearMisses(address: string, wallMs: () => number): Promise<string> {
  const { createRpcClient } = await import("@quorate/runtime");
  const client = createRpcClient(MembershipServiceClient, address);
  const stream = client.watch({ signIntervalMs: 0, part: 0 });
  // Ignore the error that `stream.cancel()` emits. Earlier errors still reject the `once()` call
  // below
  stream.on("error", () => {});
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const [{ report }] = (await once(stream, "data", { signal })) as [WatchResponseProto];
    return nearMissesText(membershipReportFromProto(report), wallMs());
  } finally {
    stream.cancel();
    client.close();
  }
}

/** Formats one line per near miss, longest first. */
function nearMissesText({ node: self, nearMisses = [] }: Report, wallMs: number): string {
  if (nearMisses.length === 0) return `${self} has recorded no near misses.\n`;
  return nearMisses
    .toSorted((a, b) => b.durationMs - a.durationMs)
    .map(({ node, durationMs, cause, ageMs }) => {
      const endedAt = new Date(wallMs - ageMs).toISOString();
      const what = node === self ? "did not run" : "was silent";
      return `${endedAt}  ${node} ${what} for ${durationMs} ms, likely cause: ${cause}\n`;
    })
    .join("");
}
