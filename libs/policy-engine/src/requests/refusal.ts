/**
 * The leader's "no" to a request, as an entry: that is the answer which the client waits for. A
 * kind of entry that an older version does not know would end its nodes, now and at each start.
 * This one they take for the confirmation of a node that does not exist, and refuse it too.
 */
import type { Command } from "@quorate/replica";

type Refusal = Extract<Command, { kind: "fenceConfirmed" }>;

export function refusalOf(asked: Pick<Refusal, "atMs" | "requestId" | "by">, why: string): Refusal {
  const { atMs, requestId, by } = asked;
  return { kind: "fenceConfirmed", atMs, requestId, by, target: `no node: ${why}`, refused: why };
}
