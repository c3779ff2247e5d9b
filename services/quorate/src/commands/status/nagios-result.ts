/**
 * Computes the `quorate check` result: the `crm_mon -s` verdict plus Nagios performance data. Pure.
 */
import { NO_FAILOVER } from "@quorate/core";
import { countResources, leavesOf } from "@quorate/status-view";
import {
  type SimpleStatus,
  nagiosText,
  simpleStatus,
} from "../../compat/pacemaker/mon/simple-status.ts";
import { type ClusterStatus, isParticipating } from "@quorate/wire";

export function checkStatus(status: ClusterStatus): SimpleStatus {
  const { nodes, dc, haveQuorum, node, problems = [] } = status;
  const { phase = "off", message } = status.twoNodes ?? {};
  const text = `${node} has no quorum: ${phase === "off" ? "it starts nothing" : message}`;
  const noQuorum = { kind: "quorum", severity: "critical", node, resource: null, text } as const;
  const verdict = simpleStatus({
    nodes,
    dc,
    counts: countResources(status.resources),
    live: {
      nodes,
      problems: haveQuorum ? problems : [{ ...noQuorum, sinceMs: status.atMs }, ...problems],
    },
  });
  // This may be intended, so it changes no exit code
  const pinned = problems.flatMap((one) => (one.kind === NO_FAILOVER && one.node) || []);
  const note = pinned.length === 0 ? "" : `, no failover for ${nagiosText(pinned.join(" "))}`;
  return { ...verdict, line: `${verdict.line}${note} | ${measuredValues(status).join(" ")}` };
}

/**
 * Formats the Nagios performance data as `name=value;warning;critical;min;max`. The warning and
 * critical thresholds are left empty, because the check's result does not depend on thresholds.
 */
function measuredValues(status: ClusterStatus): readonly string[] {
  const { nodes, votes, problems = [], pendingFencing, failedOperations } = status;
  const leaves = status.resources.flatMap(leavesOf);
  const of = (name: string, value: number, max: number): string => `${name}=${value};;;0;${max}`;
  return [
    of("nodes_online", nodes.filter(isParticipating).length, nodes.length),
    of("votes", votes.present, votes.expected),
    of("resources_running", leaves.filter((leaf) => leaf.nodes.length > 0).length, leaves.length),
    `problems=${problems.filter(({ kind }) => kind !== NO_FAILOVER).length};;;0`,
    `failed_operations=${failedOperations.length};;;0`,
    `fencing_pending=${pendingFencing.length};;;0`,
  ];
}
