/** Adds the running boots to a request to stop the cluster or a node. Source: ADR 0042. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import type { MembershipReport } from "@quorate/membership";
import type { Command, Replica } from "@quorate/replica";
import { mayStillRun } from "../consensus/peer-store-id-tracker.ts";
import { LEAVE_REQUEST } from "../node-state/leave-request.ts";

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
  const running = [report, ...report.peers.filter(({ state }) => state === "alive")];
  const bootId = running.find(({ node }) => node === command.node)?.bootId ?? null;
  return bootId === null ? command : { ...command, bootId };
}

/**
 * A named boot ends the holders of the previous one. So the leader drops it if it may belong to
 * another machine, whose store is not the known one.
 */
export function withoutForeignBoot(
  command: Extract<Command, { kind: "attribute" }>,
  replica: Pick<Replica, "cib" | "nodes" | "ledger" | "view">,
  hasKnownStore: boolean,
): Command {
  const { bootId, ...rest } = command;
  if (bootId === undefined || hasKnownStore) return command;
  return mayStillRun(replica, { node: command.node, bootId }) ? rest : command;
}
