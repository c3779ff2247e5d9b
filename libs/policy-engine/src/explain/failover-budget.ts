/**
 * Computes the longest failover that the configuration allows, assuming that every step succeeds
 * just before its timeout. The order and timeouts of a group's starts come from the graph that the
 * scheduler would produce for a cluster on which nothing runs.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  clusterValue,
  configurationOf,
  descendants,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { startDelayMs } from "@quorate/executor";
import {
  allFenceDevices,
  hasRaceDelays,
  observationMs,
  raceDelayRangeMs,
  requestTimes,
  showsPower,
  statusLagMs,
  switchingLevels,
  peerFencingPlan,
} from "@quorate/fencing-gateway";
import type { Action, ActionId, Graph } from "@quorate/transition";
import { deviceQueryTimeoutMs } from "../fence-state/device-query-timeout.ts";
import { FENCING_PAUSE_MS_MAX } from "../fence-state/fence-planning.ts";
import { FIRST_ROUND_FACTOR, type NodeRaceDelay } from "../fence-state/race-head-start.ts";
import { type BudgetWarning, type FenceBudget, fencingBudgets } from "./fence-budget.ts";

/** The failure detection settings from quorate.yaml. */
export interface NoticeSettings {
  readonly deadTimeMs: number;
  readonly beatIntervalMs: number;
  /** The longest duration of an election. */
  readonly electionMs: number;
  /** The race delays that follow from the ledger. Absent for a CIB without a cluster. */
  readonly raceDelays?: readonly NodeRaceDelay[];
}

export interface StartStep {
  readonly resource: ResourceId;
  readonly task: string;
  /** The operation's timeout plus its `start-delay`. */
  readonly maxMs: number;
}

export interface GroupBudget {
  readonly id: ResourceId;
  readonly kind: "group" | "primitive";
  /** The longest chain of starts, in order. Empty if nothing would start. */
  readonly starts: readonly StartStep[];
  /** The time from the node's last heartbeat to the last start. Null if no failover is possible. */
  readonly maxMs: number | null;
}

export interface FailoverBudget {
  /**
   * The time from a node's last heartbeat until the node is declared lost, if the node still has
   * power.
   */
  readonly noticeMs: number;
  /**
   * The value of `pause-tolerance`, or 0 if the option is not set. `noticeMs` includes this time.
   */
  readonly pauseToleranceMs: number;
  /**
   * The longest time for which one of two nodes lets the other fence first. Absent unless the
   * cluster is in two-node mode.
   */
  readonly raceDelayMs?: number;
  /**
   * How much longer that node waits if it has no carrier to its clients. The totals exclude this
   * time. Absent unless the cluster is in two-node mode.
   */
  readonly secondRoundMs?: number;
  /** The delay of each of the two nodes. Absent if the configuration sets other delays. */
  readonly raceDelays?: readonly NodeRaceDelay[];
  /**
   * The longest time for which that node waits for answers of the fence devices, before and after
   * its delay. Absent unless the cluster is in two-node mode.
   */
  readonly deviceWaitMs?: number;
  /** The fencing time of each node, or null if fencing is disabled. */
  readonly fencing: readonly FenceBudget[] | null;
  /**
   * How much longer each failover may take while a device still shows the "off" of the node's last
   * reboot. Absent if no device's status shows the power.
   */
  readonly afterRebootMs?: number;
  readonly groups: readonly GroupBudget[];
  readonly warnings: readonly BudgetWarning[];
}

export interface BudgetSource {
  readonly cib: Cib;
  readonly nodes: readonly NodeName[];
  readonly graph: Graph;
  readonly settings: NoticeSettings;
  /** Present in two-node mode. `raceDelayMs` applies unless the CIB configures other delays. */
  readonly twoNodes?: { readonly raceDelayMs: number };
}

export function failoverBudget(source: BudgetSource): FailoverBudget {
  const { cib, nodes, graph, settings } = source;
  // Peers learn of a suspicion with the next heartbeat, and losing the DC adds an election
  const { deadTimeMs, beatIntervalMs, electionMs, raceDelays } = settings;
  const pauseToleranceMs = Math.max(clusterValue(cib, "pause-tolerance"), 0);
  // The election overlaps with the wait for `pause-tolerance`
  const toleratedMs = pauseToleranceMs === 0 ? 0 : pauseToleranceMs + 3 * beatIntervalMs;
  const noticeMs = Math.max(deadTimeMs + beatIntervalMs + electionMs, toleratedMs);
  const raceDelayMs = longestRaceDelayMs(source);
  const isPeerFailover = raceDelayMs !== null;
  const fencing = fencingBudgets(cib, nodes, { isPeerFailover });
  const ways = fencing.nodes?.filter(({ steps }) => steps.length > 0) ?? [];
  const fenceMs = Math.max(0, ...ways.map(({ maxMs }) => maxMs));
  const isStuck = (fencing.nodes !== null || isPeerFailover) && ways.length === 0;
  const deviceWaitMs = isPeerFailover && fencing.nodes !== null ? longestDeviceWaitMs(source) : 0;
  const untilFencedMs = noticeMs + (raceDelayMs ?? 0) + deviceWaitMs + fenceMs;
  const chains = longestChains(graph, isOwnStart);
  const groups = topResources(cib).map((element): GroupBudget => {
    const id = attribute(element, "id") ?? "";
    const own = [...descendants(element)].filter(({ name }) => name === "primitive");
    const starts = startsUpTo(chains, new Set(own.map((one) => attribute(one, "id") ?? "")));
    const startMs = starts.reduce((sum, { maxMs }) => sum + maxMs, 0);
    const maxMs = starts.length === 0 || isStuck ? null : untilFencedMs + startMs;
    return { id, kind: element.name === "group" ? "group" : "primitive", starts, maxMs };
  });
  const afterRebootMs = longestStaleOffMs(cib, ways, isPeerFailover);
  const waits = {
    noticeMs,
    pauseToleranceMs,
    ...(afterRebootMs > 0 ? { afterRebootMs } : {}),
    ...(isPeerFailover ? { raceDelayMs, deviceWaitMs, secondRoundMs: firstRoundMs(source) } : {}),
    ...(isPeerFailover && raceDelays !== undefined && !setsRaceDelay(source) ? { raceDelays } : {}),
  };
  return { ...waits, fencing: fencing.nodes, groups, warnings: fencing.warnings };
}

/**
 * The upper bound of `turnDelayMs` in two-node/race-turn.ts while the configuration stays the same,
 * or null outside two-node mode. A DC that cannot know its role waits for both nodes' delays.
 */
function longestRaceDelayMs(source: BudgetSource): number | null {
  const {
    cib,
    nodes: [one, other],
    twoNodes,
    settings,
  } = source;
  if (twoNodes === undefined || one === undefined || other === undefined) return null;
  const observesMs = [observationMs(cib, one), observationMs(cib, other)] as const;
  const priorityMs = clusterValue(cib, "priority-fencing-delay");
  const hasDelays = hasRaceDelays(cib, [one, other]);
  // The devices decide alone, and their delays are part of the fencing time
  if (hasDelays && priorityMs <= 0) return Math.max(...observesMs);
  const measuredMs = (settings.raceDelays ?? []).map(({ maxMs }) => maxMs);
  const ownMs = Math.max(twoNodes.raceDelayMs, ...measuredMs, priorityMs);
  const deviceMs = Math.max(0, ...[one, other].flatMap((node) => raceDelayRangeMs(cib, node)));
  const peersTurnMs = (hasDelays ? priorityMs : ownMs) + deviceMs;
  return observesMs[0] + observesMs[1] + peersTurnMs + ownMs;
}

/** The time until the second round of two-node/race-turn.ts, without the lag after a reboot. */
function firstRoundMs({ cib, nodes, twoNodes, settings }: BudgetSource): number {
  const leastMs = Math.max(twoNodes?.raceDelayMs ?? 0, clusterValue(cib, "priority-fencing-delay"));
  const offsMs = nodes.map((node) => {
    const measuredMs = settings.raceDelays?.find((delay) => delay.node === node)?.maxMs ?? 0;
    const deviceMs = Math.max(0, ...raceDelayRangeMs(cib, node));
    return observationMs(cib, node) + deviceMs + Math.max(leastMs, measuredMs);
  });
  return FIRST_ROUND_FACTOR * offsMs.reduce((sum, ms) => sum + ms, 0);
}

/**
 * Every attempt that begins during the lag may fail, and a pause follows the last one. Each of two
 * nodes also adds its lag to its race delay. Source: docs/adr/0045-slow-devices.md.
 */
function longestStaleOffMs(
  cib: Cib,
  ways: readonly FenceBudget[],
  isPeerFailover: boolean,
): number {
  const devices = allFenceDevices(cib.root).filter(showsPower);
  const lagging = ways.flatMap(({ steps, maxMs }) => {
    const lagsMs = devices
      .filter(({ id }) => steps.some((step) => step.devices.includes(id)))
      .map((device) => statusLagMs(device, clusterValue(cib, "stonith-timeout")));
    return lagsMs.length === 0 ? [] : { lagMs: Math.max(...lagsMs), maxMs };
  });
  const raceMs = isPeerFailover ? lagging.reduce((sum, { lagMs }) => sum + lagMs, 0) : 0;
  return Math.max(
    0,
    ...lagging.map(({ lagMs, maxMs }) => raceMs + lagMs + maxMs + FENCING_PAUSE_MS_MAX),
  );
}

function setsRaceDelay({ cib, nodes: [one, other] }: BudgetSource): boolean {
  return hasRaceDelays(cib, [one!, other!]) || clusterValue(cib, "priority-fencing-delay") > 0;
}

/** Two rounds of the queries of two-node/device-watch.ts: one starts the delay, one ends it. */
function longestDeviceWaitMs({ cib, nodes }: BudgetSource): number {
  const deviceTimeoutMs = deviceQueryTimeoutMs(cib);
  const roundMs = (target: NodeName): number =>
    switchingLevels(peerFencingPlan(cib, target))
      .flat()
      .map((devices) => requestTimes(devices, { action: "status", target, deviceTimeoutMs }))
      .reduce((sum, { timeoutMs }) => sum + timeoutMs, 0);
  return 2 * Math.max(...nodes.map(roundMs));
}

/**
 * Returns the groups and primitives that fail over, in CIB order. Clones are omitted, because their
 * instances do not move.
 */
function topResources({ root }: Cib): readonly XmlElement[] {
  const devices = new Set(allFenceDevices(root).map(({ id }) => id));
  return (child(configurationOf(root), "resources")?.children ?? []).filter(
    (element) =>
      element.name === "group" ||
      (element.name === "primitive" && !devices.has(attribute(element, "id") ?? "")),
  );
}

/** The longest path through a graph that ends with `action`. */
interface Chain {
  readonly action: Action;
  readonly ownMs: number;
  readonly endMs: number;
  readonly before: Chain | null;
}

/** The operations that count use their whole timeout, and all other actions take no time. */
function longestChains(graph: Graph, counts: (action: Action) => boolean): readonly Chain[] {
  const chains = new Map<ActionId, Chain>();
  for (const action of inOrder(graph)) {
    const isTimed = action.kind === "rsc" && action.agent?.class !== "stonith" && counts(action);
    const ownMs = isTimed ? action.timeoutMs + startDelayMs(action) : 0;
    const before = longest(action.after.map((id) => chains.get(id)!));
    chains.set(action.id, { action, ownMs, endMs: (before?.endMs ?? 0) + ownMs, before });
  }
  return graph.actions.flatMap(({ id }) => chains.get(id) ?? []);
}

function longest(chains: readonly Chain[]): Chain | null {
  return chains.toSorted((a, b) => b.endMs - a.endMs)[0] ?? null;
}

/** Clones take no time, since they already run on other nodes. */
function isOwnStart({ task, meta }: Action): boolean {
  return (task === "start" || task === "promote") && meta["clone_max"] === undefined;
}

function startsUpTo(chains: readonly Chain[], primitives: ReadonlySet<ResourceId>): StartStep[] {
  const own = chains.filter((one) => one.ownMs > 0 && primitives.has(one.action.resource ?? ""));
  const steps: StartStep[] = [];
  for (let chain = longest(own); chain !== null; chain = chain.before) {
    const { action, ownMs: maxMs } = chain;
    if (maxMs > 0) steps.unshift({ resource: action.resource ?? "", task: action.task, maxMs });
  }
  return steps;
}

/** Returns the actions in topological order. */
function inOrder({ actions }: Graph): readonly Action[] {
  const left = new Map(actions.map(({ id, after }) => [id, after.length]));
  const next = new Map<ActionId, Action[]>();
  for (const action of actions) {
    for (const id of action.after) next.set(id, [...(next.get(id) ?? []), action]);
  }
  const ready = actions.filter(({ after }) => after.length === 0);
  for (const { id } of ready) {
    for (const action of next.get(id) ?? []) {
      const count = (left.get(action.id) ?? 0) - 1;
      left.set(action.id, count);
      if (count === 0) ready.push(action);
    }
  }
  return ready;
}

/** Returns how long the graph takes if every operation, except monitors, uses its whole timeout. */
export function longestPathMs(graph: Graph): number {
  return longest(longestChains(graph, ({ intervalMs }) => intervalMs === 0))?.endMs ?? 0;
}
