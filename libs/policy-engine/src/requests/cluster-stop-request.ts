/** Completes a request to stop the cluster, on the leader. Source: ADR 0042. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import type { MembershipReport } from "@quorate/membership";
import type { Command } from "@quorate/replica";

/**
 * Makes the current boot ids the text of the request. The log does not know the boots of nodes that
 * were powered on in a stopped cluster, and those would start it. Other commands are unchanged.
 */
export function withRunningBoots(command: Command, report: MembershipReport | null): Command {
  if (command.kind !== "document" || command.name !== CLUSTER_STOP_DOCUMENT) return command;
  if (command.text === "" || report === null) return command;
  const bootIds = [report, ...report.peers].flatMap(({ bootId }) => bootId ?? []);
  return { ...command, text: bootIds.toSorted().join(" ") };
}
