/**
 * Selects the preflight findings that decide whether a failover works. The readiness is built on
 * them, so the two reports cannot disagree. Pure.
 */
import { checkInterfaces } from "./check-addresses.ts";
import { checkDevices } from "./check-devices.ts";
import { checkPrograms } from "./check-programs.ts";
import { checkFenceSecrets, checkStarts, judgedStarts } from "./check-starts.ts";
import { type PreflightInput, reportedFacts } from "./preflight-input.ts";
import type { CheckRow } from "./report-row.ts";

/** A fault of one machine. `cause` and `remedy` do not name the node. */
export interface MachineFault {
  readonly node: string;
  /** The primitives that the node cannot start, or the fence devices that it cannot use. */
  readonly resources: readonly string[];
  readonly cause: string;
  readonly remedy: string;
  /** True if an attempt on this node would end the recovery, and no other node would be tried. */
  readonly isFatal: boolean;
  readonly atMs: number;
}

export interface FailoverFindings {
  readonly lacks: readonly MachineFault[];
  readonly fenceFaults: readonly MachineFault[];
  /** The checks that found no fault. `skipped` is the reason why one has no result, or null. */
  readonly startChecks: readonly {
    readonly node: string;
    readonly resource: string;
    readonly skipped: string | null;
    readonly atMs: number;
  }[];
  /** The nodes that did not answer, or did not finish their checks. */
  readonly unchecked: readonly string[];
  /** Facts that a node could not determine. */
  readonly doubts: readonly { readonly node: string; readonly text: string }[];
}

/** Returns the findings of all checks that can find an obstacle to a start or to a fencing. */
export function failoverRows(input: PreflightInput): readonly CheckRow[] {
  const found = [...checkDevices(input), ...checkInterfaces(input), ...checkPrograms(input)];
  return [...found, ...checkStarts(input, found), ...checkFenceSecrets(input)];
}

/** All times are converted to the clock that `nowMs` was read from. */
export function failoverFindings(input: PreflightInput, nowMs: number): FailoverFindings {
  const reported = reportedFacts(input);
  const factsOf = new Map(reported.map(({ node, facts }) => [node, facts]));
  const aheadMs = new Map(input.nodes.map(({ node, clock }) => [node, clock?.aheadMs ?? 0]));
  const timeOf = (node: string, atMs: number | null | undefined): number =>
    Math.min(nowMs, Math.round((atMs ?? Number.POSITIVE_INFINITY) - aheadMs.get(node)!));
  const rows = failoverRows(input);
  const starts = judgedStarts(input);
  const fatal = starts.filter(({ outcome, isFatal }) => isFatal && outcome === "failed");
  const faults = (resourcesOf: (row: CheckRow) => readonly string[] | undefined): MachineFault[] =>
    rows.flatMap((row) => {
      const { node, text: cause, remedy } = row;
      const resources = resourcesOf(row) ?? [];
      if (node === null || resources.length === 0) return [];
      const facts = factsOf.get(node)!;
      const isFatal =
        row.isFatal === true ||
        fatal.some((one) => one.node === node && resources.includes(one.resource));
      const atMs = timeOf(node, facts.atMs);
      return [{ node, resources, cause, remedy: remedy ?? "", isFatal, atMs }];
    });
  return {
    lacks: faults(({ prevents }) => prevents),
    fenceFaults: faults(({ disables }) => disables),
    startChecks: starts
      .filter(({ outcome }) => outcome !== "failed")
      .map(({ node, resource, outcome, detail, atMs }) => {
        const skipped = outcome === "passed" ? null : detail;
        return { node, resource, skipped, atMs: timeOf(node, atMs) };
      }),
    unchecked: input.nodes
      .filter(({ facts }) => facts?.problems.some(({ check }) => check === "answers") !== false)
      .map(({ node }) => node),
    doubts: [
      ...reported.flatMap(({ node, facts: { problems } }) =>
        problems.filter(({ check }) => check !== "answers").map(({ text }) => ({ node, text })),
      ),
      ...fatal.map(({ node, resource }) => ({ node, text: assumedFatalText(resource) })),
    ],
  };
}

/** A start may fail with another exit code than the validation, as that of Debian's nginx does. */
function assumedFatalText(resource: string): string {
  return (
    `the validation of ${resource} reports a configuration error. Its start is assumed to do ` +
    "the same, after which no other node is tried"
  );
}
