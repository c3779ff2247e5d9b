/** Makes conditions from the reports of nodes before 0.6.0, which have only finished messages. */
import type { Problem } from "@quorate/core";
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
