/**
 * Tracks which nodes are really healthy. Checks that a healthy node is never declared lost, and
 * that slow work elsewhere does not delay a fencing.
 */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { Network } from "../world/network.ts";
import type { FenceDevices } from "../world/fence-devices.ts";
import type { FatalFailures } from "./fatal-failures.ts";
import type { MemberLists } from "./member-lists.ts";
import type { SbdSurvival } from "./sbd-survival.ts";
import { Violation } from "./violation.ts";

const SAMPLE_MS = 100;
/** How long after a fault has ended it may still affect a node. */
const AFTERMATH_MS = 12_000;
/** Two healthy nodes know each other's boot and store within this time. */
const NOTICED_MS = 3_000;
/**
 * The maximum time from declaring a node lost until its fencing starts, if there are no other
 * faults.
 */
const FENCE_START_MS = 4_000;

/** The parts of the simulation that this checker reads. */
interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly power: FenceDevices;
  /** The names of the machines that have not been retired. */
  readonly names: readonly NodeName[];
  readonly nodes: ReadonlyMap<NodeName, Machine>;
  readonly checker: {
    readonly lists: MemberLists;
    readonly fatalFailures: FatalFailures;
    readonly lastinglyFaulty: NodeName | null;
  };
  readonly extraWaitMs: number;
  readonly options: { readonly priorityFencingDelayMs: number };
  /** Null unless the cluster is in two-node mode. */
  readonly peerFailovers: object | null;
  readonly sbd: { readonly survival: SbdSurvival } | null;
}

interface Loss {
  readonly node: NodeName;
  readonly atMs: number;
}

export class Health {
  readonly #world: Observed;
  /** When each node last had a fault. */
  readonly #faultyAtMs = new Map<NodeName, number>();
  /** When each node last could not have renewed the lease of its watchdog. */
  readonly #leaselessAtMs = new Map<NodeName, number>();
  /** An id of each node's service processes at the last sample, used to detect restarts. */
  readonly #lives = new Map<NodeName, string | null>();
  #losses: Loss[] = [];

  constructor(world: Observed) {
    this.#world = world;
    const sample = (): void => {
      this.#sample();
      world.queue.after(SAMPLE_MS, sample);
    };
    world.queue.after(0, sample);
  }

  /** Invariant 8: a working node that a majority can reach is never declared lost. */
  onLost({ node, atMs }: Loss, why: string): void {
    this.#checkFaulty(node, atMs, why);
    this.#losses.push({ node, atMs });
  }

  /** Invariant 8: one of two nodes does not fence a peer that works and that it reaches. */
  onPeerFailover(node: NodeName, peer: NodeName): void {
    this.#checkFaulty(peer, this.#world.queue.nowMs, `${node} fences ${peer}`);
  }

  /**
   * Invariant 8: a peer failover tries no further fencing level once it can know of the peer's
   * reboot.
   */
  onNextLevel(node: NodeName, peer: NodeName): void {
    const faultyAtMs = Math.max(this.#faultyAtMs.get(node)!, this.#faultyAtMs.get(peer)!);
    const soundMs = Math.round(this.#world.queue.nowMs - faultyAtMs);
    if (soundMs <= NOTICED_MS || this.#isFaulty(peer)) return;
    const what = `${node} fences ${peer} after its reboot`;
    throw new Violation(`invariant 8: ${what}; it had been healthy for ${soundMs} ms`);
  }

  #checkFaulty(node: NodeName, atMs: number, what: string): void {
    // The node may have rebooted since the last sample
    if (this.#isFaulty(node)) this.#faultyAtMs.set(node, this.#world.queue.nowMs);
    const soundMs = atMs - (this.#faultyAtMs.get(node) ?? atMs);
    if (soundMs <= AFTERMATH_MS) return;
    throw new Violation(`invariant 8: ${what}; it had been healthy for ${Math.round(soundMs)} ms`);
  }

  /** Invariant 8: a healthy node whose lease can be renewed is never reset by its watchdog. */
  onReset(node: NodeName): void {
    const { nowMs } = this.#world.queue;
    const faultyAtMs = this.#faultyAtMs.get(node) ?? nowMs;
    const soundMs = nowMs - Math.max(faultyAtMs, this.#leaselessAtMs.get(node) ?? 0);
    if (soundMs <= AFTERMATH_MS + this.#world.extraWaitMs) return;
    const sound = `it had been healthy for ${Math.round(soundMs)} ms`;
    throw new Violation(`invariant 8: the watchdog of ${node} resets it; ${sound}`);
  }

  /** A node that an administrator wants fenced counts as faulty. */
  onFenceRequest(node: NodeName): void {
    this.#faultyAtMs.set(node, this.#world.queue.nowMs);
  }

  onFenceIntent(node: NodeName): void {
    this.#losses = this.#losses.filter((loss) => loss.node !== node);
  }

  #sample(): void {
    const { nodes, queue } = this.#world;
    for (const name of nodes.keys())
      if (this.#isFaulty(name)) this.#faultyAtMs.set(name, queue.nowMs);
    for (const name of nodes.keys())
      if (!this.#canRenewLease(name)) this.#leaselessAtMs.set(name, queue.nowMs);
    this.#losses = this.#losses.filter((loss) => this.#isOpen(loss));
  }

  /**
   * True if the node reaches a leader, and the policy-engines of a majority answer it. One of two
   * voters needs no answer, unless it may be fenced through SBD.
   */
  #canRenewLease(name: NodeName): boolean {
    const { nodes, network, checker, sbd } = this.#world;
    const reached = [...nodes.values()].filter(
      ({ name: other }) => !network.isCut(name, other) && !network.isCut(other, name),
    );
    if (!reached.some(({ engine }) => engine?.raftStatus.role === "leader")) return false;
    const { voters } = checker.lists;
    if (voters.length === 2 && sbd === null && this.#world.peerFailovers !== null) return true;
    const answering = reached.filter(
      (other) =>
        voters.includes(other.name) &&
        other.reachableEngine !== null &&
        other.name !== checker.lastinglyFaulty,
    );
    return 2 * answering.length > voters.length;
  }

  /**
   * True if the node has a fault. A broken network path is not a fault of the node as long as the
   * node still reaches a majority of the voters. Voters that await fencing do not count towards
   * that majority.
   */
  #isFaulty(name: NodeName): boolean {
    const { nodes, network, checker } = this.#world;
    const node = nodes.get(name)!;
    const life = node.engineSession === null ? null : `${node.session}/${node.engineSession}`;
    const before = this.#lives.get(name);
    this.#lives.set(name, life);
    if (life === null || life !== before || !network.isCalm || node.isImpaired) return true;
    if (checker.fatalFailures.has(node) || name === checker.lastinglyFaulty) return true;
    const { voters } = checker.lists;
    const seen = node.engine?.replica.nodes;
    const isReached = (other: NodeName): boolean =>
      nodes.get(other)!.up &&
      other !== checker.lastinglyFaulty &&
      !network.isCut(name, other) &&
      !network.isCut(other, name) &&
      (other === name || seen?.get(other)?.condition === "member");
    return 2 * voters.filter(isReached).length <= voters.length;
  }

  /** Invariant 9: work elsewhere does not delay the fencing of a lost node. */
  #isOpen({ node, atMs }: Loss): boolean {
    const { nodes, names, power, queue } = this.#world;
    const others = names.filter((name) => name !== node);
    const isDisturbed = others.some(
      (name) => (this.#faultyAtMs.get(name) ?? 0) > atMs - AFTERMATH_MS,
    );
    if (isDisturbed || power.isFaulty || nodes.get(node)!.powered) return false;
    // SBD cannot fence a node that has never watched its mailboxes
    if (this.#world.sbd?.survival.isProtected(node) === false) return false;
    // Maintenance mode postpones the fencing until something is managed again
    const cibs = others.flatMap((name) => nodes.get(name)!.engine?.replica.cib ?? []);
    if (cibs.some((cib) => clusterValue(cib, "maintenance-mode"))) return false;
    // A drill holds fencing, and may end with a quarantine. drill.test.ts has those deadlines
    const drills = others.flatMap((name) => nodes.get(name)!.engine?.replica.drills ?? []);
    if (drills.some(({ current }) => current !== null && current.phase !== "checking"))
      return false;
    if (drills.some(({ quarantine }) => quarantine.some((plug) => plug.node === node)))
      return false;
    const limitMs = FENCE_START_MS + this.#world.options.priorityFencingDelayMs;
    if (queue.nowMs - atMs <= limitMs) return true;
    throw new Violation(`invariant 9: ${node} was lost, and not fenced for ${limitMs} ms`);
  }
}
