/**
 * Decides whether a node's new boot proves that its known boot has ended. It does only if both are
 * boots of one machine: another machine may have got the name while the first runs on unheard.
 * Source: docs/adr/0022-nodes-come-and-go.md.
 */
import { type BootId, type MachineIdentity, type NodeName, compareMachines } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, allHolders, hasCaughtUpMark, hasFenceIntent } from "@quorate/replica";
import { leftRunning } from "./stopped-nodes.ts";

/** The boot that was last heard under a node's name. A report describes the local one. */
export interface HeardBoot {
  readonly node: NodeName;
  readonly bootId: BootId | null;
  readonly machine?: MachineIdentity;
}

/** Whether a boot uses the store that the member list names, or null before its first packet. */
export type HeardStore = "known" | "other" | null;

/** `cut-off`: `quorate recover` has removed the node, and no boot of it proves anything. */
export type BootDoubt = "other-machine" | "other-store" | "unknown-store" | "cut-off";

type State = Pick<Replica, "cib" | "nodes" | "ledger" | "view" | "fencedBootIds">;

/** Returns why the node's known boot may still run resources beside the heard one, or null. */
export function doubtAboutBoot(
  replica: State,
  heard: HeardBoot,
  store: HeardStore,
): BootDoubt | null {
  const record = replica.nodes.get(heard.node);
  if (record === undefined || record.bootId === heard.bootId) return null;
  if (hasOtherIdentity(replica, heard) && mayBeActive(replica, heard.node)) return "other-machine";
  if (store !== "known" && needsKnownStore(replica, heard.node))
    return store === "other" ? "other-store" : "unknown-store";
  return record.isCutOff === true ? "cut-off" : null;
}

/** True if there is evidence of another machine, and not just a lack of evidence. */
export function isNameTaken(doubt: BootDoubt | null): boolean {
  return doubt === "other-machine" || doubt === "other-store";
}

/** For callers that do not judge stores. */
export function isOtherMachine(replica: State, heard: HeardBoot): boolean {
  return doubtAboutBoot(replica, heard, "known") === "other-machine";
}

/** True if the log says that another machine has had the name, and the known boot is not over. */
export function hasLoggedOtherMachine(replica: State, node: NodeName): boolean {
  return replica.nodes.get(node)?.otherMachine !== undefined && mayBeActive(replica, node);
}

/** Returns this node and the peers whose heartbeats arrive. */
export function runningBoots(report: MembershipReport): readonly (MembershipReport | PeerReport)[] {
  return [report, ...report.peers.filter(({ state }) => state === "alive")];
}

/** True if the node's known boot may run resources, or start them without the DC. */
export function mayBeActive(replica: State, node: NodeName): boolean {
  const { condition, bootId = null } = replica.nodes.get(node) ?? {};
  if (bootId === null) return false;
  if (condition === "left") return leftRunning(replica, node).length > 0;
  const isOpen =
    condition === "member"
      ? holdsResources(replica, node) || hasCaughtUpMark(replica, { node, bootId })
      : condition === "lost" || condition === "fencing";
  // Without fencing, the resources of a lost node start elsewhere anyway
  return isOpen && isFencingEnabled(replica.cib.root);
}

/** A cold start takes members out of the view. They are exempt, so that restored stores start. */
function needsKnownStore(replica: State, node: NodeName): boolean {
  if (!mayBeActive(replica, node)) return false;
  if (replica.nodes.get(node)?.condition !== "member") return true;
  return replica.view.members.some((one) => one.node === node) && holdsResources(replica, node);
}

/** A boot with a fence intent is not new: it is that of the machine that was replaced. */
function hasOtherIdentity(replica: State, { node, bootId, machine }: HeardBoot): boolean {
  if (bootId === null || hasFenceIntent(replica, { node, bootId })) return false;
  return compareMachines(replica.nodes.get(node)?.machine, machine) === "different";
}

function holdsResources({ ledger }: State, node: NodeName): boolean {
  return allHolders(ledger).some((one) => one.node === node);
}

export function otherMachineText(node: NodeName): string {
  return (
    `Another machine has started as ${node}: its firmware UUID or machine id has changed. The ` +
    "previous machine may still run resources, so they stay down until it is known to be off. " +
    `Power the previous machine off, then run \`quorate fence confirm ${node}\``
  );
}

export function otherStoreText(node: NodeName): string {
  return (
    `${node} may now be a different machine: its store is not the one that the cluster knows. ` +
    "The previous machine may still run resources, so they stay down until it is known to be " +
    `off. Power it off with \`quorate fence node ${node} --off\`. If you have checked that it ` +
    "is off, stop the services on the new machine and run on another node: " +
    `quorate fence confirm ${node}`
  );
}
