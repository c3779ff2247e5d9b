/** Adds the running boots to a request to stop the cluster or a node. Source: ADR 0042. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import type { MembershipReport } from "@quorate/membership";
import type { Command, Replica } from "@quorate/replica";
import { LEAVE_REQUEST } from "../node-state/leave-request.ts";
import {
  type HeardStore,
  doubtAboutBoot,
  mayBeActive,
  runningBoots,
} from "../node-state/new-boot.ts";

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

/**
 * Names the target's running boot in a request to leave. Call on the node that takes the request,
 * which is usually the target: the leader may not have heard that boot yet.
 */
export function withLeavingBoot(command: Command, report: MembershipReport | null): Command {
  if (command.kind !== "attribute" || command.name !== LEAVE_REQUEST) return command;
  const isWithdrawn = (command.value ?? "0") === "0";
  if (isWithdrawn || report === null) return command;
  const bootId = runningBoots(report).find(({ node }) => node === command.node)?.bootId ?? null;
  return bootId === null ? command : { ...command, bootId };
}

/**
 * A named boot ends the holders of the previous one. So the leader drops it if it may belong to
 * another machine. Returns null until a heartbeat has shown which machine that is.
 */
export function withoutForeignBoot(
  command: Extract<Command, { kind: "attribute" }>,
  replica: Replica,
  { report, store }: { readonly report: MembershipReport | null; readonly store: HeardStore },
): Command | null {
  const { bootId, ...rest } = command;
  const { node } = command;
  const record = replica.nodes.get(node);
  if (bootId === undefined || record?.bootId === bootId) return command;
  const boots = report === null ? [] : [report, ...report.peers];
  const heard = boots.find((one) => one.node === node && one.bootId === bootId);
  if (heard === undefined && record?.machine !== undefined && mayBeActive(replica, node))
    return null;
  return doubtAboutBoot(replica, heard ?? { node, bootId }, store) === null ? command : rest;
}
