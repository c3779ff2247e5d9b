/** Completes stored problems, node records and events that have only a finished message. */
import type { ClusterEvent, NodeName, Problem } from "@quorate/core";
import type { NodeRecord } from "@quorate/replica";
import type { Recorded } from "../condition.ts";

/** No command is taken from the text, because that may quote an agent's output. */
export function fromOlderProblem(problem: Pick<Recorded, keyof Problem>): Recorded {
  const { kind, severity, node, resource, text, sinceMs } = problem;
  const command = resource === null ? null : `quorate why ${resource}`;
  const unknown = { reason: "unknown", evidence: "observed", facts: {}, remedy: "" };
  return { kind, severity, node, resource, text, sinceMs, summary: text, command, ...unknown };
}

/** Returns the kind of a record's reason, which a stored record may lack. */
export function reasonKindOf(node: NodeName, record: NodeRecord): NodeRecord["reasonKind"] {
  if (record.reasonKind !== undefined) return record.reasonKind;
  if (record.reason.startsWith(`${node} is `)) return "fencing";
  return /silent on|not heard by/.test(record.reason) ? "silence" : "other";
}

/** Returns how long the node of a `node.lost` event had been silent, or 0. */
export function silentMsOf({ data: { silentMs, reason = "" } }: ClusterEvent): number {
  if (silentMs !== undefined) return Number(silentMs);
  const links = /(?:silent on|no heartbeat reached) [^;]*/.exec(reason)?.[0] ?? "";
  const silences = [...links.matchAll(/ for ([\d.]+) (m?s)/g)].map(
    ([, amount, unit]) => Number(amount) * (unit === "s" ? 1_000 : 1),
  );
  return silences.length === 0 ? 0 : Math.min(...silences);
}
