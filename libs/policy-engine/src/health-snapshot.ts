/**
 * Gathers what a node knows, and applies the health rules to it. The service and the simulator both
 * get their conditions from here.
 */
import { clusterValue, isClusterStopRequested } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type Finding,
  type HealthReport,
  type MachineFacts,
  type MemberFacts,
  type Recorded,
  agentNoteFindings,
  busFindings,
  currentProblems,
  failCountFindings,
  finding,
  healthReport,
  keyFindings,
  machineFindings,
  memberFindings,
  overdueCheckFindings,
  uncheckedPermissionFindings,
  pendingFencingFindings,
  quorumFindings,
  replicationFindings,
  storageFindings,
  unmonitoredFindings,
  unservedFindings,
} from "@quorate/health";
import type { ClusterState } from "@quorate/scheduler";
import { namesText } from "./explain/readiness-report.ts";
import { otherMachineText, otherStoreText } from "./node-state/new-boot.ts";
import { staleStoreText } from "./consensus/stale-store.ts";
import type { Engine } from "./engine.ts";
import type { Outlook } from "./explain/local-status-view.ts";
import { drillResults } from "./fence-state/drill-results.ts";
import { secondsText } from "./liveness/format-seconds.ts";
import { lostFencingFindings } from "./migration/lost-fencing.ts";
import { clusterFindings, fenceTargets } from "./problems/cluster-findings.ts";
import type { DiskStall } from "./problems/disk-stalls.ts";
import { recordedCopies, recordedDatabaseFindings } from "./resource-state/recorded-copies.ts";
import { loopingRestarts, pauseText, waitingRestarts } from "./resource-state/restart-pause.ts";
import { isClusterStopped } from "./node-state/stopped-cluster.ts";
import { unmonitoredServices } from "./resource-state/unmonitored-services.ts";

/** A shorter silence is a pause or the restart of a service, which usually ends by itself. */
const UNRESPONSIVE_MS = 15_000;

export interface NodeSnapshot {
  readonly engine: Engine;
  readonly node: NodeName;
  readonly machine: MachineFacts;
  readonly stalls: readonly DiskStall[];
}

export interface StatusSnapshot extends NodeSnapshot, MemberFacts {
  readonly outlook: Outlook;
  readonly state: ClusterState;
  readonly recorded: readonly Recorded[];
  readonly notes: readonly string[];
  /** The interval of automatic fence device checks, or 0 if they are disabled. */
  readonly checkIntervalMs: number;
  readonly wallMs: WallMs;
}

export function healthOf(snapshot: StatusSnapshot): HealthReport {
  const { engine, node, state, wallMs } = snapshot;
  const { replica } = engine;
  const online = snapshot.nodes.filter((member) => member.online).map(({ name }) => name);
  const found = [
    ...nodeFindings(snapshot),
    ...(isClusterStopped(replica)
      ? [finding("cluster-stop/stopped", {})]
      : runningFindings(snapshot)),
    ...memberFindings(snapshot),
    ...pendingFencingFindings(replica, online),
    ...failCountFindings(state),
    ...unmonitoredFindings(unmonitoredServices(replica.cib, state), replica, wallMs),
    ...snapshot.notes.map((advice) => finding("note", { advice })),
  ];
  const recorded = currentProblems(snapshot.recorded, state, snapshot.engine.replica);
  return healthReport({ node, found, recorded, replica, wallMs });
}

export function* nodeFindings({ engine, node, machine, stalls }: NodeSnapshot): Iterable<Finding> {
  const { inOtherCluster, twoNodes } = engine;
  const ages = stalls.map((stall) => ({ node: stall.node, age: secondsText(stall.waitMs) }));
  yield* storageFindings(node, machine, ages);
  yield* agentNoteFindings(node, machine.agentNotes ?? []);
  yield* machineFindings(node, machine);
  yield* busFindings(node, machine);
  yield* keyFindings(node, engine.report, machine);
  if (engine.outdatedWhy !== "") yield finding("outdated-release", { cause: engine.outdatedWhy });
  if (engine.raftStatus.role === "leader") yield* lostFencingFindings(engine.replica);
  // An announced pause is intended, and a stalled disk has a condition of its own
  for (const { node: peer, silentMs, hold } of engine.raftStatus.role === "leader"
    ? engine.suspects
    : [])
    if (silentMs >= UNRESPONSIVE_MS && hold !== "announcement" && hold !== "disk")
      yield finding("node-unresponsive", { node: peer });
  if (engine.isDcUndecided) yield finding("scheduler", { node });
  const { isEndless, cycling } = engine.dcSeries;
  if (cycling.length > 0) yield finding("unsettled/cycle", { node, names: namesText(cycling) });
  else if (isEndless) yield finding("unsettled", { node });
  for (const peer of engine.peersWithStaleStore)
    yield finding("old-store", { node: peer, cause: staleStoreText(peer) });
  if (inOtherCluster.length > 0)
    yield finding("two-clusters/split", { node, peers: inOtherCluster.join(", ") });
  if (twoNodes?.phase === "conflict")
    yield finding("two-clusters/conflict", { node, cause: twoNodes.message });
}

function* runningFindings(snapshot: StatusSnapshot): Iterable<Finding> {
  const {
    engine,
    node,
    haveQuorum,
    outlook,
    stalls,
    checkIntervalMs: intervalMs,
    wallMs,
  } = snapshot;
  const { replica, twoNodes, bootstrapWhy, staleStoreWhy, electorate, liveness } = engine;
  if (isClusterStopRequested(replica.cib)) yield finding("cluster-stop/stopping", {});
  if (staleStoreWhy !== "") yield finding("old-store", { node, cause: staleStoreWhy });
  for (const cause of [
    bootstrapWhy,
    ...engine.onOtherMachines.map(otherMachineText),
    ...engine.possiblyReplaced.map(otherStoreText),
    electorate.listWarning,
  ])
    if (cause !== "") yield finding("membership", { cause });
  const leftMs = liveness.quorumWaitLeftMs;
  const policy = clusterValue(replica.cib, "no-quorum-policy");
  yield* quorumFindings({
    node,
    haveQuorum,
    twoNodes,
    waitsForDisks: stalls.length > 0 && engine.connectedQuorum,
    unreachable: [...outlook.missing.keys()],
    awaited: outlook.awaited,
    countdown: leftMs > 0 ? { time: secondsText(leftMs), policy } : null,
  });
  if (!haveQuorum) {
    const unreachable = [...outlook.missing.keys(), ...engine.suspects.map((one) => one.node)];
    const doPeersServe = leftMs > 0 || policy === "freeze" || policy === "ignore";
    yield* unservedFindings(snapshot.state, { node, unreachable, doPeersServe });
  }
  yield* clusterFindings(replica, wallMs);
  yield* replicationFindings(recordedCopies(replica).filter(({ state }) => state === "unchecked"));
  yield* recordedDatabaseFindings(replica).filter(({ severity }) => severity === "info");
  const targets = fenceTargets(replica, wallMs);
  yield* overdueCheckFindings(targets, replica, { intervalMs, wallMs });
  const drilled = drillResults(replica).fencings.map(({ node }) => node);
  yield* uncheckedPermissionFindings(targets, drilled);
  for (const { resource, node, count } of loopingRestarts(replica, wallMs))
    yield finding("restart-loop", { node, resource, count: String(count) });
  for (const pause of waitingRestarts(replica, wallMs))
    yield finding("restart-pause", {
      node: pause.node,
      resource: pause.resource,
      cause: pauseText(pause),
    });
}
