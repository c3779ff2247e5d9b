/** What an administrator must know, worst first: why nothing happens, and what is in danger. */
import {
  type Engine,
  type Outlook,
  anotherMachineText,
  isDiskStall,
  staleStoreText,
} from "@quorate/policy-engine";
import type { NodeName, Problem } from "@quorate/core";
import { fencingState } from "./fencing-state.ts";

export interface WarningSource {
  readonly engine: Pick<
    Engine,
    | "replica"
    | "report"
    | "bootstrapWhy"
    | "electorate"
    | "inOtherCluster"
    | "staleStoreWhy"
    | "peersWithStaleStore"
    | "possiblyReplaced"
  >;
  readonly outlook: Outlook;
  readonly haveQuorum: boolean;
  /** Some node waits for its data disk. */
  readonly isStalled: boolean;
  /** Some resource is active. */
  readonly isActive: boolean;
  readonly bus: BusState;
  /** Configured address of the control interface that was not opened; null: there is none. */
  readonly closedAddress: string | null;
}

/** `usesOwn`: connected with the first server of the list, which is this node's own. */
export interface BusState {
  readonly connected: boolean;
  readonly usesOwn: boolean;
  readonly ownServer: string;
}

export function statusWarnings(source: WarningSource): string[] {
  const { engine, outlook } = source;
  const { awaited } = outlook;
  const { closedAddress, isActive } = source;
  const { cib, view } = engine.replica;
  const { listWarning } = engine.electorate;
  return [
    ...(engine.bootstrapWhy === "" ? [] : [engine.bootstrapWhy]),
    ...(engine.staleStoreWhy === "" ? [] : [engine.staleStoreWhy]),
    ...engine.peersWithStaleStore.map(staleStoreText),
    ...engine.possiblyReplaced.map(anotherMachineText),
    ...(listWarning === "" ? [] : [listWarning]),
    ...(engine.inOtherCluster.length === 0 ? [] : [twinText(engine.inOtherCluster)]),
    ...busWarnings(source),
    ...quorumWarnings(source),
    ...(closedAddress === null ? [] : [closedAddressText(closedAddress)]),
    ...fencingState({ cib, members: view.members.map(({ node }) => node), isActive }),
    ...(awaited.length === 0
      ? []
      : [`Nothing is started yet: waiting for ${awaited.join(", ")} (cold start)`]),
  ];
}

/** Other lines say the same, and more of it, on every node or on the one that has the problem. */
const TOLD_EVERYWHERE: ReadonlySet<string> = new Set(["fencing", "old-store"]);
const TOLD_THERE: ReadonlySet<string> = new Set(["disk", "bus", "config", "two-clusters"]);

/** Those that are told nowhere else in the status of this node. */
export function problemLines(problems: readonly Problem[], self: NodeName): string[] {
  const isOwn = ({ kind, node }: Problem): boolean => node === self && TOLD_THERE.has(kind);
  return problems
    .filter((problem) => !isOwn(problem) && !TOLD_EVERYWHERE.has(problem.kind))
    .filter((problem) => !isDiskStall(problem))
    .map(({ text }) => text);
}

function twinText(nodes: readonly string[]): string {
  return (
    `TWO CLUSTERS were made of this one: ${nodes.join(", ")} can be heard, and works for the other. ` +
    "Decide which one is to go on, and stop all services on the nodes of the other at once"
  );
}

export function closedAddressText(address: string): string {
  return (
    `The control interface is NOT OPEN on ${address}: without rpc.tls, whoever reaches it ` +
    "could change the cluster. Configure rpc.tls, or a loopback address"
  );
}

function busWarnings({ bus }: WarningSource): string[] {
  if (!bus.connected) {
    return [
      "The BUS IS DOWN: no nats-server answers this node. " +
        "It can neither take part in decisions nor be commanded",
    ];
  }
  if (bus.usesOwn) return [];
  return [
    `The nats-server of this node (${bus.ownServer}) does not answer: that of another is used`,
  ];
}

function quorumWarnings({ engine, haveQuorum, isStalled, outlook }: WarningSource): string[] {
  if (haveQuorum) return [];
  if (isStalled && engine.report?.connectedQuorum === true)
    return ["No DC can be elected until the disks are back: nothing is started or stopped"];
  const missing = [...outlook.missing.keys()];
  const unknown = `What runs on ${missing.join(", ")} is not known here: the last news is shown`;
  return [
    "This node has NO QUORUM: it starts nothing, and decides alone what to stop",
    ...(missing.length === 0 ? [] : [unknown]),
  ];
}
