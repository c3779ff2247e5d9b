/**
 * Samples the real state of each node for invariant 10 (pause-tolerance.ts): whether the node's
 * heartbeats are interrupted (a silence), for how long, and whether any other fault justifies
 * declaring the node lost.
 */
import { type Cib, type XmlElement, child, clusterValue } from "@quorate/cib";
import type { BootId, NodeName } from "@quorate/core";
import type { Beat } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { Network } from "../world/network.ts";
import type { FenceDevices } from "../world/fence-devices.ts";
import type { KernelLogs } from "../world/kernel-logs.ts";
import type { FatalFailures } from "./fatal-failures.ts";
import type { MemberLists } from "./member-lists.ts";
import type { SbdSurvival } from "./sbd-survival.ts";

/**
 * Peers overestimate a node's silence by up to this much, because they measure from the last
 * heartbeat before the silence to the first heartbeat after the silence.
 */
const MEASURING_ERROR_MS = 500;
/**
 * Two silences of a node count as a single silence if the gap between them is shorter than this.
 */
const GAP_MS = 1_000;
/**
 * Nodes might not detect a total network outage shorter than this. If a node's switch port stays
 * down after such a short outage, the node counts as silent in the ordinary way.
 */
const NOTICED_OUTAGE_MS = 1_500;
/** A node without a membership service is silent once its last heartbeat is older than this. */
const PROXY_GAP_MS = 300;
/** Proxy heartbeats count for this long after the last real one: 5 s minus the dead time. */
const PROXY_ACCEPTED_MS = 4_400;
const NEVER = Number.NEGATIVE_INFINITY;

export interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly power: FenceDevices;
  readonly kernelLogs: KernelLogs;
  /** The names of the machines that have not been retired. */
  readonly names: readonly NodeName[];
  readonly nodes: ReadonlyMap<NodeName, Machine>;
  readonly checker: {
    readonly lists: MemberLists;
    readonly fatalFailures: FatalFailures;
    readonly lastinglyFaulty: NodeName | null;
  };
  readonly sbd: { readonly survival: SbdSurvival } | null;
}

export interface Silence {
  readonly beganAtMs: number;
  lastAtMs: number;
  /** The lowest `pause-tolerance` that any node had in its CIB during the silence. */
  toleranceMs: number;
  /** True if a total network outage is the only cause of the silence. */
  isOutage: boolean;
  /**
   * The end of the pause that an operator announced before this silence, or a time in the past if
   * no pause was announced.
   */
  readonly announcedUntilMs: number;
}

export interface NodeHistory {
  /** The current or most recent silence. */
  silence: Silence | null;
  stalledAtMs: number;
  /** When the node last had any fault. */
  disturbedAtMs: number;
  /**
   * The time since the last fault that justifies declaring the node lost, counting only time in
   * which the cluster could commit.
   */
  sinceLossCauseMs: number;
  /**
   * The time since the last fault that justifies stopping the node's resources for lack of quorum,
   * counting only time in which the cluster could commit.
   */
  sinceStopCauseMs: number;
  life: string | null;
  /**
   * A pause announcement that every node has applied, and that has not been matched to a silence
   * yet.
   */
  announced: { readonly bootId: BootId; readonly untilMs: number } | null;
}

export class Silences {
  readonly #world: Observed;
  readonly #histories = new Map<NodeName, NodeHistory>();
  readonly #tolerances = new WeakMap<XmlElement, number>();
  readonly #lastHeartbeatMs = new Map<NodeName, number>();
  readonly #lastRealHeartbeatMs = new Map<NodeName, number>();
  /** The peers that each node listed as heard in its last full heartbeat. */
  readonly #lastHeard = new Map<NodeName, readonly NodeName[]>();
  #sampledAtMs = 0;
  #voters = "";
  /**
   * The lowest and highest `pause-tolerance` among all replicas. The two values differ while the
   * property is being changed.
   */
  toleranceMs: { readonly least: number; readonly most: number } = { least: 0, most: 0 };
  /** The replica that has applied the most entries. */
  newest: Replica | null = null;

  constructor(world: Observed) {
    this.#world = world;
  }

  of(node: NodeName): NodeHistory {
    const known = this.#histories.get(node);
    if (known !== undefined) return known;
    const history: NodeHistory = {
      silence: null,
      stalledAtMs: NEVER,
      disturbedAtMs: this.#world.queue.nowMs,
      sinceLossCauseMs: 0,
      sinceStopCauseMs: 0,
      life: null,
      announced: null,
    };
    this.#histories.set(node, history);
    return history;
  }

  onHeartbeatSent({ from, state, hears, mode }: Beat): void {
    const { nowMs } = this.#world.queue;
    const isProxy = state === "daemon-down";
    if (!isProxy && mode !== "ring") this.#lastHeard.set(from, hears);
    if (!isProxy) this.#lastRealHeartbeatMs.set(from, nowMs);
    if (nowMs - (this.#lastRealHeartbeatMs.get(from) ?? NEVER) <= PROXY_ACCEPTED_MS)
      this.#lastHeartbeatMs.set(from, nowMs);
  }

  sample(): void {
    const { queue, names, nodes, checker, kernelLogs } = this.#world;
    const machines = names.map((name) => nodes.get(name)!);
    this.#readReplicas(machines);
    const { voters } = checker.lists;
    const voterNames = voters.join(" ");
    const isRegrouped = voterNames !== this.#voters;
    this.#voters = voterNames;
    // Count only time in which the cluster can commit log entries, because the cluster cannot react
    // to a fault at other times
    const isWorking =
      machines.some(({ engine, isHeld }) => engine?.raftStatus.role === "leader" && !isHeld) &&
      !machines.some(({ disk }) => disk.isStalled);
    const workedMs = isWorking ? queue.nowMs - this.#sampledAtMs : 0;
    for (const node of nodes.values()) {
      const isSilent = this.#isSilent(node, voters);
      // For its peers, a silence lasts until the first heartbeat after it
      const sinceSilenceMs = queue.nowMs - (this.of(node.name).silence?.lastAtMs ?? NEVER);
      const seemsSilent = isSilent || sinceSilenceMs <= MEASURING_ERROR_MS;
      const seemsCrashed = seemsSilent && kernelLogs.unrefutedAtMs(node.name) === queue.nowMs;
      const hasFailed = this.#hasFailed(node) || isRegrouped || seemsCrashed;
      this.#record(node, { hasFailed, isSilent, workedMs });
    }
    this.#sampledAtMs = queue.nowMs;
  }

  #record(node: Machine, now: { hasFailed: boolean; isSilent: boolean; workedMs: number }): void {
    const { nowMs } = this.#world.queue;
    const { hasFailed, isSilent } = now;
    const history = this.of(node.name);
    const { isStalled } = node.disk;
    if (isStalled) history.stalledAtMs = nowMs;
    if (hasFailed || isStalled || isSilent) history.disturbedAtMs = nowMs;
    if (isSilent) this.#extend(node, history);
    else {
      history.sinceLossCauseMs += now.workedMs;
      history.sinceStopCauseMs += now.workedMs;
      const { silence } = history;
      // The peers apply a lowered tolerance until the first heartbeat after the silence
      const isLowered = silence !== null && this.toleranceMs.least < silence.toleranceMs;
      if (isLowered && nowMs - silence.lastAtMs <= MEASURING_ERROR_MS)
        this.#applyTolerance(node, history, silence);
    }
    if (hasFailed) {
      history.sinceLossCauseMs = 0;
      history.sinceStopCauseMs = 0;
    }
  }

  #extend(node: Machine, history: NodeHistory): void {
    const { queue, network, nodes } = this.#world;
    const { nowMs } = queue;
    const { least } = this.toleranceMs;
    if (history.silence === null || nowMs - history.silence.lastAtMs > GAP_MS) {
      const { announced } = history;
      const isAnnounced = announced?.bootId === node.bootId && node.clock.isPaused;
      history.announced = null;
      history.silence = {
        beganAtMs: nowMs,
        lastAtMs: nowMs,
        toleranceMs: least,
        isOutage: true,
        announcedUntilMs: isAnnounced ? announced.untilMs : NEVER,
      };
    }
    const { silence } = history;
    silence.lastAtMs = nowMs;
    silence.isOutage &&=
      network.outageMs >= NOTICED_OUTAGE_MS &&
      network.cut.size === 0 &&
      ![...nodes.values()].some(({ isHeld }) => isHeld);
    this.#applyTolerance(node, history, silence);
  }

  /** A silence beyond the tolerance justifies the node's loss. */
  #applyTolerance(node: Machine, history: NodeHistory, silence: Silence): void {
    silence.toleranceMs = Math.min(silence.toleranceMs, this.toleranceMs.least);
    const measuredUntilMs = silence.lastAtMs + MEASURING_ERROR_MS;
    if (measuredUntilMs <= silence.beganAtMs + silence.toleranceMs) return;
    if (node.clock.isPaused && measuredUntilMs <= silence.announcedUntilMs) return;
    history.sinceStopCauseMs = 0;
    if (!silence.isOutage) history.sinceLossCauseMs = 0;
  }

  /** True if the node has a fault other than a silence or a disk stall. */
  #hasFailed(node: Machine): boolean {
    const { network, power, checker } = this.#world;
    const { name, bootId, session, engineSession, disk } = node;
    const history = this.of(name);
    const before = history.life;
    history.life = engineSession === null ? null : `${session}/${engineSession}`;
    if (history.life === null || history.life !== before) return true;
    if (node.hasDaemonFault || !network.isCalm || disk.slowMs > 0 || disk.isFull) return true;
    if (checker.fatalFailures.has(node) || checker.lastinglyFaulty !== null) return true;
    const record = this.newest?.nodes.get(name);
    if (record?.condition !== "member" || record.bootId !== bootId) return true;
    // The fencing for an earlier fault, such as a failed stop, waits for the node's SBD mailboxes
    if (this.#world.sbd?.survival.isProtected(name) === false) return true;
    return power.shownOffAtMs(name) >= this.#sampledAtMs;
  }

  /** True if the node is paused, is cut off from any peer, or cannot reach a majority. */
  #isSilent({ name, isHeld, engine }: Machine, voters: readonly NodeName[]): boolean {
    const { network, nodes, names } = this.#world;
    if (isHeld) return true;
    if (names.some((other) => network.isCut(name, other) || network.isCut(other, name)))
      return true;
    const isHeard = (other: NodeName): boolean => {
      const isMember = engine?.replica.nodes.get(other)?.condition === "member";
      return isMember && this.#confirms(nodes.get(other)!, name);
    };
    return 2 * voters.filter(isHeard).length <= voters.length;
  }

  /**
   * True if the node sends heartbeats that show that it hears `peer`. While membership is down, the
   * policy-engine's proxy heartbeats keep the last real one valid for a limited time.
   */
  #confirms({ name, up, isHeld, session }: Machine, peer: NodeName): boolean {
    if (!up || isHeld) return false;
    if (session !== null) return true;
    if (name !== peer && this.#lastHeard.get(name)?.includes(peer) !== true) return false;
    return this.#world.queue.nowMs - (this.#lastHeartbeatMs.get(name) ?? NEVER) <= PROXY_GAP_MS;
  }

  #readReplicas(machines: readonly Machine[]): void {
    const replicas = machines.flatMap(({ engine }) => engine?.replica ?? []);
    if (replicas.length === 0) return;
    this.newest = replicas.reduce((a, b) => (b.applied > a.applied ? b : a));
    const values = replicas.map(({ cib }) => this.#toleranceOf(cib));
    this.toleranceMs = { least: Math.min(...values), most: Math.max(...values) };
  }

  #toleranceOf(cib: Cib): number {
    const configuration = child(cib.root, "configuration") ?? cib.root;
    const value = this.#tolerances.get(configuration) ?? clusterValue(cib, "pause-tolerance");
    this.#tolerances.set(configuration, value);
    return value;
  }
}
