/**
 * Selects the preflight findings that decide whether a failover works. The readiness is built on
 * them, so the two reports cannot disagree. Pure.
 */
import type { Finding } from "../condition.ts";
import { judgedStarts } from "./check-starts.ts";
import { faultsOf } from "./checks.ts";
import { guestFindings } from "./guest-findings.ts";
import type { Fact } from "./node-facts.ts";
import { type PreflightInput, siteOf } from "./preflight-input.ts";
import { pvfs2Warnings } from "./pvfs2-warnings.ts";
import { bootFindings } from "./boot-starts.ts";
import { neededTools, setupFindings, toolRemedy, toolText } from "./setup-findings.ts";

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
  /** Set if a drill found it, and not the node's own check. */
  readonly isDrilled?: true;
}

/** A node's check of a primitive that found no fault. */
export interface StartCheck {
  readonly node: string;
  readonly resource: string;
  /** The reason why the check has no result, or null if it passed. */
  readonly skipped: string | null;
  readonly atMs: number;
}

export interface FailoverFindings {
  readonly lacks: readonly MachineFault[];
  readonly fenceFaults: readonly MachineFault[];
  /** The DRBD resources that cannot fence their peer, and so freeze when it is lost. */
  readonly handlerFaults: readonly MachineFault[];
  readonly setupFindings: readonly Finding[];
  /** The findings of `quorate pvfs2 check`. They advise, and do not change the verdict. */
  readonly pvfs2Warnings: readonly string[];
  readonly startChecks: readonly StartCheck[];
  /** The kind of each node's watchdog. */
  readonly watchdogs: ReadonlyMap<string, Fact<"watchdog">>;
  /** The nodes that did not answer, or did not finish their checks. */
  readonly unchecked: readonly string[];
  /** Facts that a node could not determine. */
  readonly doubts: readonly { readonly node: string; readonly text: string }[];
}

/** All times are converted to the clock that `nowMs` was read from. */
export function failoverFindings(input: PreflightInput, nowMs: number): FailoverFindings {
  const site = siteOf(input);
  const aheadMs = new Map(input.nodes.map(({ node, clock }) => [node, clock?.aheadMs ?? 0]));
  const timeOf = (node: string, atMs: number | null): number =>
    Math.min(nowMs, Math.round((atMs ?? Number.POSITIVE_INFINITY) - aheadMs.get(node)!));
  const checkedAtMs = (node: string): number =>
    timeOf(node, site.reported.find((facts) => facts.node === node)!.atMs);
  const handlers = neededTools(site.needs.agents, site.workers).filter(
    (one) => one.handlerOf !== null,
  );
  const found = faultsOf(site, "failover");
  const starts = judgedStarts(site);
  const fatal = starts.filter(({ outcome, isFatal }) => isFatal && outcome === "failed");
  const faults = (effect: "prevents" | "disables"): MachineFault[] =>
    found.flatMap(({ node, text: cause, remedy, isFatal = false, [effect]: resources = [] }) => {
      if (node === null || resources.length === 0) return [];
      const isRefused = fatal.some((one) => one.node === node && resources.includes(one.resource));
      const atMs = checkedAtMs(node);
      return { node, resources, cause, remedy: remedy ?? "", isFatal: isFatal || isRefused, atMs };
    });
  return {
    lacks: faults("prevents"),
    fenceFaults: faults("disables"),
    handlerFaults: [...Map.groupBy(handlers, (one) => `${one.node} ${one.resource}`).values()]
      .map((same) => same[0]!)
      .map((tool) => ({
        node: tool.node,
        resources: [tool.resource],
        cause: `DRBD's fence handler needs ${toolText(tool)}`,
        remedy: toolRemedy(tool),
        isFatal: false,
        atMs: checkedAtMs(tool.node),
      })),
    setupFindings: [
      ...setupFindings(site.needs.agents, site.workers),
      ...bootFindings(site.needs.agents, site.workers),
      ...guestFindings(site.needs.agents, site.workers),
    ],
    pvfs2Warnings: pvfs2Warnings(site.workers),
    startChecks: starts
      .filter(({ outcome }) => outcome !== "failed")
      .map(({ node, resource, outcome, detail, atMs }) => {
        const skipped = outcome === "passed" ? null : detail;
        return { node, resource, skipped, atMs: timeOf(node, atMs) };
      }),
    watchdogs: new Map(site.reported.map(({ node, watchdog }) => [node, watchdog])),
    unchecked: input.nodes
      .filter(({ facts }) => facts?.problems.some(({ check }) => check === "answers") !== false)
      .map(({ node }) => node),
    doubts: [
      ...site.reported.flatMap(({ node, problems }) =>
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
