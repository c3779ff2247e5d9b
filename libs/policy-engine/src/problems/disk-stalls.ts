/** Finds the nodes whose data disk is stalled, according to their heartbeats. */
import type { Finding, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { secondsText } from "../liveness/format-seconds.ts";

export interface DiskStall {
  readonly node: NodeName;
  readonly waitMs: number;
}

const STALL_TEXT = "the data disk does not complete writes. Check its paths and its load";

/**
 * Returns the nodes with a stalled disk. `ownWaitMs` is how long this policy-engine has waited for
 * its own disk, which `report` may not show yet.
 */
export function diskStalls(
  report: MembershipReport | null,
  ownWaitMs: number,
): readonly DiskStall[] {
  if (report === null) return [];
  const own = { node: report.node, waitMs: Math.max(report.diskWaitMs ?? 0, ownWaitMs) };
  const peers = report.peers
    .filter(({ state }) => state === "alive")
    .map(({ node, progress }) => ({ node, waitMs: progress?.diskWaitMs ?? 0 }));
  return [own, ...peers].filter(({ waitMs }) => waitMs > 0);
}

/**
 * Returns the problem to report for a stalled disk. The stalled node cannot write to the log, so
 * its peers report the problem too.
 */
export function diskStallFinding({ node }: DiskStall): Finding {
  const text = `${node}: ${STALL_TEXT}`;
  return { kind: "disk", severity: "warning", node, resource: null, text };
}

export function isDiskStall({ kind, text }: Finding): boolean {
  return kind === "disk" && text.endsWith(STALL_TEXT);
}

/**
 * Returns the status line for a stalled disk. `self` gives the name and data directory of the node
 * that produces the status.
 */
export function diskStallText(
  { node, waitMs }: DiskStall,
  self: { readonly node: NodeName; readonly path: string },
): string {
  const fact = `${node}: the data disk has not completed a write for ${secondsText(waitMs)}`;
  if (node !== self.node) return `${fact}. Its resources stay where they are`;
  return `${fact} (${self.path}). This status comes from memory and may be out of date`;
}
