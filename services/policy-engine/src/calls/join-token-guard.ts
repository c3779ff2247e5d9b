/**
 * Checks join tokens against the cluster key and the replicated token list, and records each use of
 * a token.
 */
import { type NodeName, QuorateError, retryStale } from "@quorate/core";
import {
  type Engine,
  JOIN_TOKENS_DOCUMENT,
  type JoinTokens,
  joinTokensText,
  parseJoinTokens,
  tokenRefusal,
  withTokenUse,
} from "@quorate/policy-engine";
import { type Clock, type LiveRing, checkToken } from "@quorate/runtime";
import type { Requests } from "./submit-to-log.ts";

export interface JoinTokenGuard {
  /**
   * Checks a join token. `admitting` is the node that requests membership; only the `admit` call
   * passes it.
   * @throws QuorateError QUORATE_USAGE if the token is refused; QUORATE_NO_QUORUM.
   */
  check(token: string, admitting?: NodeName): Promise<void>;
  /**
   * Records a use of the token. Must succeed before the cluster key is handed out. The write is a
   * compare-and-swap, so only one machine can use a single-use token, even if machines contact
   * different nodes.
   */
  use(token: string, node: NodeName): Promise<void>;
}

export interface JoinTokenParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Requests;
  readonly ring: Pick<LiveRing, "ring">;
  readonly clock: Pick<Clock, "wallMs">;
}

export function createJoinTokenGuard(parts: JoinTokenParts): JoinTokenGuard {
  const { engine, requests, ring, clock } = parts;

  function idOf(token: string): string {
    return checkToken(ring.ring, token, { purpose: "join", now: new Date(clock.wallMs()) }).name;
  }

  function listAccepting(
    id: string,
    admitting: NodeName | null,
  ): { readonly version: number; readonly list: JoinTokens } {
    const document = engine.replica.documents.get(JOIN_TOKENS_DOCUMENT);
    const parsed = parseJoinTokens(document?.text ?? null);
    if (!parsed.ok) throw new QuorateError("QUORATE_UNSAFE", parsed.error);
    const refusal = tokenRefusal(parsed.value, id, admitting);
    if (refusal !== null) throw new QuorateError("QUORATE_USAGE", refusal);
    return { version: document?.version ?? 0, list: parsed.value };
  }

  return {
    async check(token, admitting) {
      const id = idOf(token);
      // Catch up with the leader first, because a lagging or partitioned replica may have missed
      // the token's revocation
      await requests.ask((requestId) => ({ kind: "read", requestId }));
      listAccepting(id, admitting ?? null);
    },
    use: (token, node) =>
      retryStale(async () => {
        const id = idOf(token);
        const { version, list } = listAccepting(id, null);
        const change = {
          name: JOIN_TOKENS_DOCUMENT,
          expected: version,
          text: joinTokensText(withTokenUse(list, id, node)),
          by: `\`quorate join\` on ${node}`,
        };
        const atMs = clock.wallMs();
        await requests.submit((requestId) => ({ kind: "document", atMs, requestId, ...change }));
      }),
  };
}
