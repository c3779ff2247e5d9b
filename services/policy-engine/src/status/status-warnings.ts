/** The warnings of `quorate status`, worst first. */
import { isClusterStopRequested } from "@quorate/cib";
import {
  type Engine,
  type Outlook,
  anotherMachineText,
  isClusterStopped,
  isDiskStall,
  staleStoreText,
} from "@quorate/policy-engine";
import type { NodeName, Problem } from "@quorate/core";
import type { TwoNodesStatus } from "@quorate/wire";
import { fencingState } from "./fencing-state.ts";
import { gapWarnings, isTakingOver, phaseWarnings } from "./two-nodes-status.ts";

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
  /** Null unless the cluster has two nodes. */
  readonly twoNodes: TwoNodesStatus | null;
  /** True if any node is blocked by a stalled write to its data disk. */
  readonly isStalled: boolean;
  /** True if any resource is active. */
  readonly isActive: boolean;
  readonly bus: BusState;
  /** The configured control address that was refused as unsafe, or null. */
  readonly closedAddress: string | null;
}

/**
 * The state of the NATS connection. `usesOwn` is true if the connection goes to the local
 * nats-server, which is the first configured server.
 */
export interface BusState {
  readonly connected: boolean;
  readonly usesOwn: boolean;
  readonly ownServer: string;
  /** The version of the local nats-server when it last answered. */
  readonly version: string | null;
}

const STOPPING =
  "The cluster is STOPPING. `quorate cluster stop` says when the nodes may be powered off, or " +
  "why the stop has halted. To cancel: quorate cluster start";
const STOPPED =
  "The cluster is STOPPED. It starts when all nodes have been off and a majority is up again, " +
  "or with: quorate cluster start";

export function statusWarnings(source: WarningSource): string[] {
  const { engine, outlook } = source;
  const { awaited } = outlook;
  const { closedAddress, isActive } = source;
  const { cib, view } = engine.replica;
  const { listWarning } = engine.electorate;
  if (isClusterStopped(engine.replica)) return [STOPPED, ...busWarnings(source)];
  return [
    ...(isClusterStopRequested(cib) ? [STOPPING] : []),
    ...(engine.bootstrapWhy === "" ? [] : [engine.bootstrapWhy]),
    ...(engine.staleStoreWhy === "" ? [] : [engine.staleStoreWhy]),
    ...engine.peersWithStaleStore.map(staleStoreText),
    ...engine.possiblyReplaced.map(anotherMachineText),
    ...(listWarning === "" ? [] : [listWarning]),
    ...(engine.inOtherCluster.length === 0 ? [] : [twinText(engine.inOtherCluster)]),
    ...busWarnings(source),
    ...phaseWarnings(source.twoNodes),
    ...quorumWarnings(source),
    ...(closedAddress === null ? [] : [closedAddressText(closedAddress)]),
    ...fencingState({ cib, members: view.members.map(({ node }) => node), isActive }),
    ...gapWarnings(source.twoNodes),
    ...(awaited.length === 0
      ? []
      : [`Nothing is started yet: waiting for ${awaited.join(", ")} (cold start)`]),
  ];
}

/**
 * Problem kinds for which the status already has a more detailed warning. That warning appears
 * either on all nodes (`SHOWN_ON_ALL_NODES`) or only on the affected node (`SHOWN_ON_OWN_NODE`).
 */
const SHOWN_ON_ALL_NODES: ReadonlySet<string> = new Set(["fencing", "old-store"]);
const SHOWN_ON_OWN_NODE: ReadonlySet<string> = new Set(["disk", "bus", "config", "two-clusters"]);

/** Returns the texts of the problems that no other warning on this node covers. */
export function problemLines(problems: readonly Problem[], self: NodeName): string[] {
  const isOwn = ({ kind, node }: Problem): boolean => node === self && SHOWN_ON_OWN_NODE.has(kind);
  return problems
    .filter((problem) => !isOwn(problem) && !SHOWN_ON_ALL_NODES.has(problem.kind))
    .filter((problem) => !isDiskStall(problem))
    .map(({ text }) => text);
}

function twinText(nodes: readonly string[]): string {
  return (
    `The cluster has split into TWO CLUSTERS: the other one includes ${nodes.join(", ")}. ` +
    "Choose one to keep, and run `systemctl stop 'quorate-*'` on all nodes of the other now"
  );
}

export function closedAddressText(address: string): string {
  return (
    `The control interface is NOT OPEN on ${address}: without rpc.tls, anyone who reaches it ` +
    "could change the cluster. Set rpc.tls or a loopback address in quorate.yaml"
  );
}

function busWarnings({ bus }: WarningSource): string[] {
  if (!bus.connected) {
    return [
      "The BUS IS DOWN: no nats-server answers, so this node cannot vote or receive commands. " +
        "Run `systemctl restart quorate-nats-server`",
    ];
  }
  if (bus.usesOwn) return [];
  return [
    `The local nats-server (${bus.ownServer}) does not answer, so another node's is used. ` +
      "Run `systemctl restart quorate-nats-server`",
  ];
}

function quorumWarnings(source: WarningSource): string[] {
  const { engine, haveQuorum, isStalled, outlook, twoNodes } = source;
  if (haveQuorum) return [];
  if (isStalled && engine.report?.connectedQuorum === true)
    return ["No DC can be elected until the disks are back: nothing is started or stopped"];
  if (isTakingOver(twoNodes))
    return ["This node has NO QUORUM yet: it starts nothing, and leaves its resources running"];
  // In two-node mode, the warning about the phase says what to do
  const missing = twoNodes === null || twoNodes.phase === "off" ? [...outlook.missing.keys()] : [];
  const unknown =
    `Cannot reach ${missing.join(", ")}: showing the last known state. Restore power or network; ` +
    "if the majority is lost for good, see `quorate recover --help`";
  return [
    "This node has NO QUORUM: it starts nothing, and follows no-quorum-policy",
    ...(missing.length === 0 ? [] : [unknown]),
  ];
}
