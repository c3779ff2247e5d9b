/**
 * Which nodes nothing is wrong with, by what really happens in the simulated world, and what such a
 * node may count on: it is never declared lost, and its cluster is not held up by slow work
 * elsewhere.
 */
import type { NodeName } from "@quorate/core";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "../world/event-queue.ts";
import type { Network } from "../world/network.ts";
import type { FenceDevices } from "../world/power.ts";
import type { MemberLists } from "./member-lists.ts";
import { Violation } from "./violation.ts";

const SAMPLE_MS = 100;
/** Longest time in which a fault that is over may still have consequences for a node. */
const AFTERMATH_MS = 12_000;
/** From the loss of a node to the beginning of its fencing, when nothing else is wrong. */
const SENTENCE_MS = 4_000;

/** Where it looks. */
interface Observed {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly power: FenceDevices;
  /** Machines in service. */
  readonly names: readonly NodeName[];
  readonly nodes: ReadonlyMap<NodeName, Machine>;
  readonly checker: { readonly lists: MemberLists };
}

interface Loss {
  readonly node: NodeName;
  readonly atMs: number;
}

export class Health {
  readonly #world: Observed;
  /** When something was last wrong with a node. */
  readonly #troubledAtMs = new Map<NodeName, number>();
  /** When it last could not reach a leader. */
  readonly #unledAtMs = new Map<NodeName, number>();
  /** Of its services, as they were seen last. */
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

  /** Invariant 8: a node that is up, heard by a majority and obeys is never taken for lost. */
  onLost({ node, atMs }: Loss, why: string): void {
    const soundMs = atMs - (this.#troubledAtMs.get(node) ?? atMs);
    if (soundMs > AFTERMATH_MS) {
      const sound = `nothing was wrong with it for ${Math.round(soundMs)} ms`;
      throw new Violation(`invariant 8: ${why}; ${sound}`);
    }
    this.#losses.push({ node, atMs });
  }

  /** Nor does its watchdog reset it, while it has a leader. */
  onReset(node: NodeName): void {
    const { nowMs } = this.#world.queue;
    const troubledAtMs = this.#troubledAtMs.get(node) ?? nowMs;
    const soundMs = nowMs - Math.max(troubledAtMs, this.#unledAtMs.get(node) ?? 0);
    if (soundMs <= AFTERMATH_MS) return;
    const sound = `nothing was wrong with it for ${Math.round(soundMs)} ms`;
    throw new Violation(`invariant 8: the watchdog of ${node} resets it; ${sound}`);
  }

  onSentence(node: NodeName): void {
    this.#losses = this.#losses.filter((loss) => loss.node !== node);
  }

  #sample(): void {
    const { nodes, queue } = this.#world;
    for (const name of nodes.keys())
      if (this.#isTroubled(name)) this.#troubledAtMs.set(name, queue.nowMs);
    for (const name of nodes.keys()) if (!this.#isLed(name)) this.#unledAtMs.set(name, queue.nowMs);
    this.#losses = this.#losses.filter((loss) => this.#isOpen(loss));
  }

  #isLed(name: NodeName): boolean {
    const { nodes, network } = this.#world;
    return [...nodes.values()].some(({ name: other, engine }) => {
      const isReached = !network.isCut(name, other) && !network.isCut(other, name);
      return engine?.raftStatus.role === "leader" && isReached;
    });
  }

  /**
   * Two nodes that do not get through to each other are no trouble while most voters hear both. Who
   * is to be fenced cannot lead in their place.
   */
  #isTroubled(name: NodeName): boolean {
    const { nodes, network, checker } = this.#world;
    const node = nodes.get(name)!;
    const life = node.engineSession === null ? null : `${node.session}/${node.engineSession}`;
    const before = this.#lives.get(name);
    this.#lives.set(name, life);
    if (life === null || life !== before || !network.isCalm || node.isHampered) return true;
    const { voters } = checker.lists;
    const seen = node.engine?.replica.nodes;
    const isReached = (other: NodeName): boolean =>
      nodes.get(other)!.up &&
      !network.isCut(name, other) &&
      !network.isCut(other, name) &&
      (other === name || seen?.get(other)?.condition === "member");
    return 2 * voters.filter(isReached).length <= voters.length;
  }

  /** Invariant 9: what goes on elsewhere does not hold up the fencing of a lost node. */
  #isOpen({ node, atMs }: Loss): boolean {
    const { nodes, names, power, queue } = this.#world;
    const others = names.filter((name) => name !== node);
    const isDisturbed = others.some(
      (name) => (this.#troubledAtMs.get(name) ?? 0) > atMs - AFTERMATH_MS,
    );
    if (isDisturbed || power.isFaulty || nodes.get(node)!.powered) return false;
    if (queue.nowMs - atMs <= SENTENCE_MS) return true;
    throw new Violation(`invariant 9: ${node} was lost, and not fenced for ${SENTENCE_MS} ms`);
  }
}
