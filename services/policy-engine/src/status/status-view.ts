/** Builds the cluster status for display, from this node's knowledge. Changes nothing. */
import { clusterValue } from "@quorate/cib";
import {
  type DiskStall,
  type Engine,
  type Outlook,
  dueProbes,
  pendingOperations,
  recordedCopies,
  healthOf,
  isClusterStopped,
} from "@quorate/policy-engine";
import {
  type FenceRecord as LedgerRecord,
  type Replica,
  hasFailedStart,
  withConfiguredNodes,
} from "@quorate/replica";
import {
  FEATURE_LEVEL,
  type NodeName,
  type Steps,
  type Time,
  mapInSteps,
  runAtOnce,
} from "@quorate/core";
import type { MachineFacts, Recorded } from "@quorate/health";
import type { MembershipReport } from "@quorate/membership";
import {
  type ClusterState,
  type NodeState,
  type ResourceState,
  type ResourceTree,
  readStateInSteps,
} from "@quorate/scheduler";
import {
  type ClusterStatus,
  type FenceRecord,
  type NodeStatus,
  type ResourceStatus,
  WITNESS_STATES,
} from "@quorate/wire";
import { type PendingStatus, pendingResources } from "./pending-resources.ts";
import { runningMigration } from "./running-migration.ts";
import { waitingNotes, withWaiting } from "./suspected-node-status.ts";
import { twoNodesStatus } from "./two-nodes-status.ts";
import { withUnseen } from "./unseen-resources.ts";

const FENCING_SHOWN_MAX = 10;
/**
 * A leader that is blocked for longer than this has exceeded the election timeout, so another node
 * may be the leader by now.
 */
const DC_STALL_MS_MAX = 2_000;

export interface StatusSource {
  readonly engine: Engine;
  readonly cluster: string;
  readonly node: NodeName;
  readonly witnesses: () => readonly NodeName[];
  readonly initialDeadTimeMs: number;
  readonly startedAtMs: number;
  readonly machine: () => MachineFacts;
  /** Returns the nodes that are blocked by a stalled disk write. */
  readonly stalls: () => readonly DiskStall[];
  /**
   * Returns how long a disk write has blocked this policy-engine. If absent, the policy-engine
   * counts as not blocked.
   */
  readonly diskWaitMs?: () => number;
  /** All known problems, worst first. */
  readonly problems: () => readonly Recorded[];
  /** Optional advice that does not indicate a fault. */
  readonly notes?: () => readonly string[];
  /** The interval of automatic fence device checks, or 0 if they are disabled. */
  readonly proofIntervalMs: number;
}

/**
 * Returns a status with only the DC and quorum. Nodes and resources are omitted, because computing
 * their status takes milliseconds.
 */
export function briefStatus(
  {
    engine,
    cluster,
    node,
    diskWaitMs,
  }: Pick<StatusSource, "engine" | "cluster" | "node" | "diskWaitMs">,
  atMs: number,
): ClusterStatus {
  const { replica, raftStatus, connectedQuorum, electorate } = engine;
  const { leader } = raftStatus;
  const haveQuorum = connectedQuorum && leader !== null;
  const isStalledDc = leader === node && (diskWaitMs?.() ?? 0) > DC_STALL_MS_MAX;
  // A leader that cannot commit is no DC. Its notifier would repeat old events in each term
  const isDcKnown = replica.view.dc === leader && engine.isTermCommitted;
  const expected = electorate.voters.length;
  const needed = Math.floor(expected / 2) + 1;
  return {
    cluster,
    stack: "NATS",
    node,
    atMs,
    dc: haveQuorum && isDcKnown && !isStalledDc ? leader : null,
    haveQuorum,
    votes: { present: presentVoters(engine, node).length, expected, needed },
    featureLevel: replica.featureLevel,
    cibVersion: replica.cib.version,
    lastChange: null,
    options: statusOptions(replica),
    view: null,
    nodes: [],
    resources: [],
    failedOperations: [],
    failCounts: [],
    fencingHistory: [],
    pendingFencing: [],
    warnings: [],
    pendingNodes: [],
    problems: [],
    conditions: [],
    notes: [],
  };
}

/**
 * The engine may advance between the steps. The status describes the time of the first one, apart
 * from some conditions, and is read again in one piece if a node has changed meanwhile.
 */
export function* clusterStatus(source: StatusSource, time: Time): Steps<ClusterStatus> {
  const before = membershipKey(source.engine);
  const status = yield* readStatus(source, time);
  return membershipKey(source.engine) === before ? status : runAtOnce(readStatus(source, time));
}

function membershipKey({ replica, suspects, raftStatus, connectedQuorum }: Engine): string {
  const nodes = [...replica.nodes].map(([name, one]) => [name, one.bootId, one.condition]);
  const silent = suspects.map(({ node }) => node);
  return JSON.stringify([replica.view.id, nodes, silent, raftStatus.leader, connectedQuorum]);
}

function* readStatus(source: StatusSource, time: Time): Steps<ClusterStatus> {
  const { engine, node, witnesses, initialDeadTimeMs, machine, stalls } = source;
  const { problems, proofIntervalMs, notes } = source;
  const { replica, report } = engine;
  const { outlook } = engine;
  // Nodes are added to the CIB when the membership view changes. A new witness (vote-only node)
  // does not change the view, so add the witnesses here.
  const admitted = witnesses().filter((name) => replica.nodes.has(name));
  const { cib } = outlook;
  // Where probes are turned off, none follows
  const probes = engine.isInTransition ? dueProbes(cib, replica) : [];
  const brief = briefStatus(source, time.wallMs);
  const { haveQuorum } = brief;
  // Without quorum, the DC's list may be outdated
  const running = [...probes, ...(haveQuorum ? pendingOperations(replica) : [])];
  const migrationOf: ResourceContext["migrationOf"] = (resource) =>
    haveQuorum ? runningMigration(resource, replica) : undefined;
  const fences = replica.fences.toReversed().map(fenceRecord);
  const voters = presentVoters(engine, node).filter((name) =>
    engine.electorate.voters.includes(name),
  );
  const twoNodes = twoNodesStatus({ engine, node, witnesses: witnesses() });
  const replicaLags = (haveQuorum ? recordedCopies(replica) : []).flatMap(
    ({ primitive, node: replicaNode, lag }) =>
      lag ? { primitive, node: replicaNode, ...lag } : [],
  );
  // The time runs only with quorum
  const secondsLeft = (name: NodeName): number =>
    Math.round((engine.liveness.of(name)?.leftMs ?? initialDeadTimeMs) / 1000);
  const { lastChange, view } = replica;
  const recorded = problems();
  const known: ClusterStatus = {
    ...brief,
    lastChange:
      lastChange.atMs === 0
        ? null
        : { atMs: lastChange.atMs, by: lastChange.by === "" ? null : lastChange.by },
    view: view.id === 0 ? null : { id: view.id, members: view.members.map((one) => one.node) },
    fencingHistory: fences
      .filter(({ outcome }) => outcome !== "pending")
      .slice(0, FENCING_SHOWN_MAX),
    pendingFencing: fences.filter(({ outcome }) => outcome === "pending"),
    featureLevelKnown: FEATURE_LEVEL,
    ...(engine.isInTransition ? { isInTransition: true } : {}),
    pendingNodes: outlook.awaited.map((name) => ({ node: name, secondsLeft: secondsLeft(name) })),
    ...(twoNodes === null ? {} : { twoNodes }),
    ...(replicaLags.length > 0 ? { replicaLags } : {}),
  };
  const state = yield* readStateInSteps(withConfiguredNodes(cib, admitted), time.wallMs);
  const pending = pendingResources(state.resources, running);
  const byId = Map.groupBy(state.resources, ({ id }) => id);
  const isCurrent = haveQuorum || isClusterStopped(replica);
  const resources = yield* mapInSteps(state.tree, (tree) => {
    const status = resourceStatus(tree, { byId, outlook, pending, migrationOf });
    return isCurrent ? status : withUnseen(status, node);
  });
  const nodes = [...state.nodes]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((item) =>
      nodeStatus(item, { replica, report, state, outlook, witnesses: witnesses(), voters }),
    )
    .map((status) => withWaiting(status, engine, time.nowMs));
  return {
    ...known,
    nodes,
    resources,
    failedOperations: state.failedOperations,
    failCounts: state.failCounts,
    ...healthOf({
      engine,
      node,
      nodes,
      dc: brief.dc,
      haveQuorum,
      outlook,
      state,
      machine: machine(),
      stalls: stalls(),
      recorded,
      notes: [...waitingNotes(engine, time.nowMs), ...(notes?.() ?? [])],
      checkIntervalMs: proofIntervalMs,
      wallMs: time.wallMs,
    }),
  };
}

export function fenceRecord(record: LedgerRecord): FenceRecord {
  const {
    fenceId,
    target,
    action,
    gateway,
    device,
    outcome,
    reason,
    detail,
    startedAtMs,
    endedAtMs,
  } = record;
  return {
    fenceId,
    target,
    action,
    gateway,
    device,
    outcome,
    reason,
    detail,
    startedAtMs,
    endedAtMs,
    ...(record.isIsolated === true ? { isIsolated: true } : {}),
  };
}

/**
 * Returns the nodes that can vote now. A reachable node cannot vote if its Raft store is stale, or
 * if the store's id differs from the id that the cluster recorded for the node.
 */
function presentVoters(engine: Engine, self: NodeName): readonly NodeName[] {
  const { report, electorate, storeless, clusterUuid, peersWithStaleStore, staleStoreWhy } = engine;
  const heard = (report?.peers ?? []).filter(({ mutual, state }) => mutual && state === "alive");
  const cannot = clusterUuid === null ? [] : [...storeless, ...peersWithStaleStore];
  const peers = heard
    .map(({ node }) => node)
    .filter((node) => electorate.voters.includes(node) && !cannot.includes(node));
  const hasVote = staleStoreWhy === "" && !electorate.learners.includes(self);
  return hasVote ? [self, ...peers] : peers;
}

function statusOptions({ cib }: Replica): ClusterStatus["options"] {
  return {
    stonithEnabled: clusterValue(cib, "stonith-enabled"),
    maintenanceMode: clusterValue(cib, "maintenance-mode"),
    symmetricCluster: clusterValue(cib, "symmetric-cluster"),
    noQuorumPolicy: clusterValue(cib, "no-quorum-policy"),
  };
}

interface NodeContext {
  readonly state: ClusterState;
  readonly outlook: Outlook;
  readonly replica: Replica;
  readonly report: MembershipReport | null;
  readonly witnesses: readonly NodeName[];
  /** The nodes that can vote now. */
  readonly voters: readonly NodeName[];
}

function nodeStatus(
  node: NodeState,
  { replica, report, state, outlook, witnesses, voters }: NodeContext,
): NodeStatus {
  const reason = outlook.missing.get(node.name) ?? replica.nodes.get(node.name)?.reason ?? "";
  const peer = report?.peers.find((other) => other.node === node.name);
  const {
    name,
    online,
    standby,
    standbyOnFail,
    maintenance,
    pending,
    unclean,
    shutdown,
    attributes,
  } = node;
  return {
    name,
    online,
    standby,
    standbyOnFail,
    maintenance,
    pending,
    unclean,
    shutdown,
    attributes,
    state:
      replica.nodes.get(name)?.bootId === null && witnesses.includes(name)
        ? witnessWords(name, report, voters)
        : stateWords(node),
    bootId: replica.nodes.get(name)?.bootId ?? null,
    links: (peer?.links ?? []).map(({ link, up, silentMs }) => ({ name: link, up, silentMs })),
    resourceCount: state.resources.filter(({ runningOn }) => runningOn.includes(name)).length,
    ...(reason === "" ? {} : { reason }),
    ...versionOf(name, report),
  };
}

/**
 * Returns the Quorate version that a node runs. The version is omitted for an unreachable node,
 * which may come back with a different version.
 */
function versionOf(name: NodeName, report: MembershipReport | null): Pick<NodeStatus, "version"> {
  const peer = report?.peers.find(({ node }) => node === name);
  const isHeard = peer?.state === "alive" || peer?.state === "leaving";
  const version = name === report?.node ? report.version : isHeard ? peer.version : undefined;
  return version === undefined ? {} : { version };
}

/** Returns the state text of a witness node, which votes but is not in the membership view. */
function witnessWords(
  name: NodeName,
  report: MembershipReport | null,
  voters: readonly NodeName[],
): string {
  const isHeard =
    name === report?.node ||
    report?.peers.some(({ node, state }) => node === name && state === "alive") === true;
  if (!isHeard) return WITNESS_STATES.offline;
  return voters.includes(name) ? WITNESS_STATES.voting : WITNESS_STATES.withoutVote;
}

/** Returns the state text of a node, with the wording and precedence of crm_mon. */
function stateWords(node: NodeState): string {
  if (node.unclean && node.online) return "UNCLEAN (online)";
  if (node.unclean) return node.pending ? "UNCLEAN (pending)" : "UNCLEAN (offline)";
  if (node.pending) return "pending";
  if (node.shutdown) return node.online ? "stopping" : "OFFLINE (stopped)";
  if (node.standbyOnFail && node.online) return "standby (on-fail)";
  if (node.standby) return node.online ? "standby" : "OFFLINE (standby)";
  if (node.maintenance) return node.online ? "maintenance" : "OFFLINE (maintenance)";
  return node.online ? "online" : "OFFLINE";
}

interface ResourceContext {
  readonly byId: ReadonlyMap<string, readonly ResourceState[]>;
  readonly outlook: Outlook;
  readonly pending: ReadonlyMap<string, PendingStatus>;
  readonly migrationOf: (resource: ResourceStatus) => ResourceStatus["migration"];
}

function resourceStatus(tree: ResourceTree, known: ResourceContext): ResourceStatus {
  const own = known.byId.get(tree.id)?.[0];
  // The state leaves out the stopped instances above `clone-max`
  const children = tree.children
    .map((inner) => resourceStatus(inner, known))
    .filter(({ kind, agent }) => kind !== "primitive" || agent !== null);
  if (own !== undefined && tree.kind === "primitive") return primitiveStatus(own, known);
  const nodes = [...new Set(children.flatMap((inner) => inner.nodes))].sort();
  const roles = children.map(({ role }) => role);
  const any = (flag: "failed" | "blocked" | "orphan"): boolean =>
    children.some((inner) => inner[flag]);
  const all = (flag: "unmanaged" | "disabled"): boolean =>
    children.length > 0 && children.every((inner) => inner[flag]);
  return {
    id: tree.id,
    kind: tree.kind,
    promotable: tree.promotable,
    agent: null,
    role: highestRole(roles),
    nodes,
    failed: any("failed"),
    blocked: any("blocked"),
    unmanaged: !tree.managed || all("unmanaged"),
    disabled: all("disabled"),
    orphan: any("orphan"),
    pendingTask: null,
    children,
  };
}

/**
 * Returns a primitive's status. After a failed start, the role is shown as Unknown, although the
 * resource still has to be stopped.
 */
function primitiveStatus(
  own: ResourceState,
  { outlook, pending, migrationOf }: ResourceContext,
): ResourceStatus {
  const ids = [own.id, own.configId];
  const isUnstarted = (node: NodeName): boolean => hasFailedStart(outlook.cib, ids, node);
  const failed = own.failed && own.runningOn.length > 0 && own.runningOn.every(isUnstarted);
  const role = failed ? "Unknown" : own.role;
  const status: ResourceStatus = {
    id: own.id,
    kind: "primitive",
    promotable: false,
    agent: own.agent,
    role,
    nodes: [...own.runningOn].sort(),
    failed: own.failed,
    blocked: own.blocked,
    unmanaged: !own.managed,
    disabled: own.disabled,
    orphan: own.orphan,
    pendingTask: own.pendingTask,
    ...pending.get(own.id),
    children: [],
  };
  const migration = migrationOf(status);
  return migration === undefined ? status : { ...status, migration };
}

function highestRole(roles: readonly ResourceStatus["role"][]): ResourceStatus["role"] {
  const order: readonly ResourceStatus["role"][] = ["Promoted", "Unpromoted", "Started", "Stopped"];
  return order.find((role) => roles.includes(role)) ?? "Unknown";
}
