/** Reads the reports of nodes before 0.6.0, which have only finished messages. */
import type { ClusterEvent, NodeName, Problem } from "@quorate/core";
import type { SbdStatus } from "@quorate/fencing-gateway";
import type { NodeRecord } from "@quorate/replica";
import { type Condition, type Recorded, compareSeverities } from "./condition.ts";
import { finding } from "./finding.ts";
import type { HealthReport } from "./report.ts";
import { type MemberFacts, memberFindings } from "./rules/quorum.ts";
import { type FailCountFacts, failCountFindings } from "./rules/service.ts";

export interface ReportedStatus extends Partial<HealthReport>, MemberFacts, FailCountFacts {
  readonly twoNodes?: { readonly phase: string; readonly message: string };
}

/** Returns the conditions in the status of a node of any release. */
export function conditionsOf(status: ReportedStatus): readonly Condition[] {
  if (status.conditions !== undefined) return status.conditions;
  const { node, haveQuorum, twoNodes, problems = [], warnings = [], notes = [] } = status;
  const cause =
    twoNodes === undefined || twoNodes.phase === "off" ? "it starts nothing" : twoNodes.message;
  const effect = `${node} has no quorum: ${cause}`;
  // The severity of a warning is unknown, and it has never counted in `quorate check`
  const lines = [
    ...warnings.filter((line) => !problems.some(({ text }) => text === line)),
    ...notes,
  ];
  const found = [
    ...(haveQuorum ? [] : [finding("quorum/lost", { node, cause, effect })]),
    ...memberFindings(status),
    ...failCountFindings(status),
    ...lines.map((advice) => finding("note", { advice })),
  ];
  const conditions = found.map((one) => ({ ...one, sinceMs: null }));
  return [...conditions, ...problems.map(fromOlderProblem)].toSorted(compareSeverities);
}

/** No command is taken from the text, because that may quote an agent's output. */
export function fromOlderProblem(problem: Pick<Recorded, keyof Problem>): Recorded {
  const { kind, severity, node, resource, text, sinceMs } = problem;
  const command = resource === null ? null : `quorate why ${resource}`;
  const unknown = { reason: "unknown", evidence: "observed", facts: {}, remedy: "" };
  return { kind, severity, node, resource, text, sinceMs, summary: text, command, ...unknown };
}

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

/** Reads a gateway's account of a successful query: "DEVICE plug NODE: status: DETAIL". */
export function olderSbdStatus(account: string): SbdStatus {
  const detail = account.replace(/^.*?: status.*?: /, "");
  return { detail, diskErrors: /^watches .*?; fencing takes [^;]*; (.+)$/.exec(detail)?.[1] ?? "" };
}
