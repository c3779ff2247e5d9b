/** Implements `crm_mon -s`: a one-line status with a Nagios exit code. Pure. */
import { visibleLine, plural } from "@quorate/terminal";
import type { Problem } from "@quorate/core";
import { type Finding, entryOf } from "@quorate/health";
import { type NodeStatus, isParticipating } from "@quorate/wire";
import type { MonNode, MonView } from "./view.ts";

/** Nagios plugin exit codes. */
export const NAGIOS = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;

export interface SimpleStatus {
  readonly line: string;
  readonly exitCode: (typeof NAGIOS)[keyof typeof NAGIOS];
}

/** The parts of the cluster state that determine the one-line status. */
export interface SimpleSource {
  readonly nodes: readonly Pick<MonNode, "name" | "online" | "standby" | "maintenance">[];
  /** The DC, or null if there is no DC. */
  readonly dc: unknown;
  readonly counts: Pick<MonView["counts"], "instances">;
  /** The status of the live cluster, or null if the CIB was read from a file. */
  readonly live: {
    readonly problems?: readonly Problem[];
    readonly nodes?: readonly NodeStatus[];
  } | null;
}

/** Counts only the kinds of problem that it always has. `quorate check` counts all. */
export function simpleStatus(view: SimpleSource): SimpleStatus {
  const { nodes, live } = view;
  const participating = new Set(live?.nodes?.filter(isParticipating).map(({ name }) => name));
  const offline = nodes.flatMap(({ name, online }) =>
    online || participating.has(name) ? [] : name,
  );
  const known = (live?.problems ?? []).filter(({ kind }) => {
    const { legacy = "problem", isAdvisory = false } = entryOf({ kind, reason: "" });
    return legacy === "problem" && !isAdvisory;
  });
  return statusLine(view, offline, known);
}

export function statusLine(
  view: Omit<SimpleSource, "live">,
  offlineNodes: readonly string[],
  known: readonly Pick<Finding, "severity" | "text">[],
): SimpleStatus {
  const { dc } = view;
  const offline = offlineNodes.map((name) => `offline node: ${name}`);
  const critical = known.filter(({ severity }) => severity === "critical");
  const warnings = [
    ...(dc === null ? ["No DC"] : []),
    ...(offline.length > 0 ? [offline.join(" ")] : []),
    ...known.filter((problem) => !critical.includes(problem)).map(({ text }) => nagiosText(text)),
  ];
  if (critical.length > 0) {
    const problems = [...critical.map(({ text }) => nagiosText(text)), ...warnings];
    return { line: `CLUSTER CRIT: ${problems.join(", ")}`, exitCode: NAGIOS.critical };
  }
  if (warnings.length > 0) {
    return { line: `CLUSTER WARN: ${warnings.join(", ")}`, exitCode: NAGIOS.warning };
  }
  return { line: `CLUSTER OK: ${factsOf(view).join(", ")}`, exitCode: NAGIOS.ok };
}

function factsOf({ nodes, counts }: Omit<SimpleSource, "live">): readonly string[] {
  const standby = nodes.filter((node) => node.standby).length;
  const maintenance = nodes.filter((node) => node.maintenance && !node.standby).length;
  const idle = [
    ...(standby > 0 ? [plural(standby, "standby node")] : []),
    ...(maintenance > 0 ? [plural(maintenance, "maintenance node")] : []),
  ];
  return [
    `${plural(nodes.length - standby - maintenance, "node")} online`,
    ...idle,
    `${plural(counts.instances, "resource instance")} configured`,
  ];
}

/**
 * Collapses text to one line and replaces `|`, which Nagios treats as the start of performance
 * data.
 */
export function nagiosText(text: string): string {
  return visibleLine(text.replaceAll(/\s+/g, " ")).replaceAll("|", "/").trim();
}
