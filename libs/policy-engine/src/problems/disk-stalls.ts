/** Which nodes wait for their data disks, as their heartbeats report it. */
import type { Finding, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { secondsText } from "../liveness/format-seconds.ts";

export interface DiskStall {
  readonly node: NodeName;
  readonly waitMs: number;
}

const STALL_TEXT = "the data disk does not complete writes. Check its paths and its load";

/** `ownWaitMs` is this policy-engine's own disk wait, which the report may not include yet. */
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

/** A stalled node cannot write its own problem to the log, so its peers raise it too. */
export function diskStallFinding({ node }: DiskStall): Finding {
  const text = `${node}: ${STALL_TEXT}`;
  return { kind: "disk", severity: "warning", node, resource: null, text };
}

export function isDiskStall({ kind, text }: Finding): boolean {
  return kind === "disk" && text.endsWith(STALL_TEXT);
}

/**
 * Returns the status line. `self` is the node that produces the status, with its data directory.
 */
export function diskStallText(
  { node, waitMs }: DiskStall,
  self: { readonly node: NodeName; readonly path: string },
): string {
  const fact = `${node}: the data disk has not completed a write for ${secondsText(waitMs)}`;
  if (node !== self.node) return `${fact}. Its resources stay where they are`;
  return `${fact} (${self.path}). This status comes from memory and may be out of date`;
}
