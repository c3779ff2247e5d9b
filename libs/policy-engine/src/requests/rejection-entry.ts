/**
 * Encodes the leader's rejection of a request as a log entry, which carries the answer to the
 * client. The log has no command for that, so the rejection is written as a fence confirmation for
 * a node that does not exist, which every replica rejects.
 */
import type { Command } from "@quorate/replica";

type Refusal = Extract<Command, { kind: "fenceConfirmed" }>;

export function refusalOf(asked: Pick<Refusal, "atMs" | "requestId" | "by">, why: string): Refusal {
  const { atMs, requestId, by } = asked;
  return { kind: "fenceConfirmed", atMs, requestId, by, target: `no node: ${why}`, refused: why };
}
