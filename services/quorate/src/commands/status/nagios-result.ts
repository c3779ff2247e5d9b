/** Computes the `quorate check` result: the verdict, its reasons and performance data. Pure. */
import { type Condition, isFault, recoveryRemark } from "@quorate/health";
import { countResources, leavesOf } from "@quorate/status-view";
import {
  type SimpleStatus,
  nagiosText,
  statusLine,
} from "../../compat/pacemaker/mon/simple-status.ts";
import { type ClusterStatus, isParticipating } from "@quorate/wire";

export function checkStatus(status: ClusterStatus): SimpleStatus {
  const { conditions } = status;
  const faults = conditions.filter(isFault);
  const nodesWith = (kind: string, list: readonly Condition[]): readonly string[] =>
    list.flatMap((one) => (one.kind === kind && one.node) || []);
  // A node whose absence is accepted is neither reported nor counted as online
  const nodes = status.nodes.filter(isParticipating);
  const verdict = statusLine(
    { nodes, dc: status.dc, counts: countResources(status.resources) },
    nodesWith("node-offline", faults),
    faults.filter(({ kind }) => kind !== "node-offline" && kind !== "no-dc"),
  );
  const pinned = nodesWith("no-failover", conditions);
  const note = pinned.length === 0 ? "" : `, no failover for ${nagiosText(pinned.join(" "))}`;
  const text = verdict.line + note + recoveryRemark(conditions);
  return { ...verdict, line: `${text} | ${measuredValues(status).join(" ")}` };
}

/**
 * Formats the Nagios performance data as `name=value;warning;critical;min;max`. The warning and
 * critical thresholds are left empty, because the check's result does not depend on thresholds.
 */
function measuredValues(status: ClusterStatus): readonly string[] {
  const { nodes, votes, problems, pendingFencing, failedOperations } = status;
  const leaves = status.resources.flatMap(leavesOf);
  const of = (name: string, value: number, max: number): string => `${name}=${value};;;0;${max}`;
  return [
    of("nodes_online", nodes.filter(isParticipating).length, nodes.length),
    of("votes", votes.present, votes.expected),
    of("resources_running", leaves.filter((leaf) => leaf.nodes.length > 0).length, leaves.length),
    `problems=${problems.filter(({ kind }) => kind !== "no-failover").length};;;0`,
    `failed_operations=${failedOperations.length};;;0`,
    `fencing_pending=${pendingFencing.length};;;0`,
  ];
}
