/**
 * Checks that replicas which applied the same entries are equal. Each node sends the leader a
 * digest of its state at fixed indexes, and the digest that most voters share counts as correct. A
 * diverged follower gets a snapshot; a diverged leader transfers leadership and is repaired by the
 * next leader. Only nodes that support the same feature level are compared, because newer versions
 * may keep more state.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import type { StateDigest } from "../io/packet.ts";

export interface Difference {
  /** The nodes whose state differs from the majority's. */
  readonly nodes: readonly NodeName[];
  /** The voters that have the majority's state. */
  readonly healthy: readonly NodeName[];
  readonly index: LogIndex;
  /** True the first time that a difference is found at this index. */
  readonly isNew: boolean;
}

/**
 * The number of log entries between comparisons. Serialising the state takes a few milliseconds per
 * MiB.
 */
export const COMPARED_EVERY = 5_000;

export class ReplicaComparison {
  readonly #node: NodeName;
  readonly #every: number;
  #own: StateDigest | null = null;
  readonly #others = new Map<NodeName, StateDigest>();
  #foundAt: LogIndex = 0;

  constructor(node: NodeName, every: number) {
    this.#node = node;
    this.#every = every;
  }

  isDue(applied: LogIndex): boolean {
    return applied % this.#every === 0;
  }

  /** This node's latest digest. */
  get own(): StateDigest | null {
    return this.#own;
  }

  made(digest: StateDigest): void {
    this.#own = digest;
  }

  note(node: NodeName, digest: StateDigest): void {
    this.#others.set(node, digest);
  }

  /** Call when a leader's snapshot has replaced the local state. */
  replaced(): void {
    this.#own = null;
  }

  /** Discards the digests that were collected under the previous leader. */
  leaderChanged(): void {
    this.#others.clear();
  }

  /**
   * Returns the diverged nodes, or null if none is known yet. A diverged peer is returned only
   * once. If this node has diverged, every call returns it, so that the node keeps trying to
   * transfer leadership.
   */
  find(voters: readonly NodeName[]): Difference | null {
    const own = this.#own;
    if (own === null) return null;
    const others = [...this.#others].filter(([, { index }]) => index === own.index);
    const digests = new Map([[this.#node, own.digest]]);
    for (const [node, { digest }] of others) digests.set(node, digest);
    const right =
      majorityDigest(digests, voters) ??
      (voters.every((node) => digests.has(node)) ? own.digest : null);
    if (right === null) return null;
    const nodes = [...digests].filter(([, digest]) => digest !== right).map(([node]) => node);
    if (nodes.length === 0) return null;
    const healthy = voters.filter((node) => digests.get(node) === right);
    for (const node of nodes) this.#others.delete(node);
    const isNew = own.index > this.#foundAt;
    this.#foundAt = own.index;
    return { nodes, healthy, index: own.index, isNew };
  }
}

/** Returns the digest that more than half of the voters have, or null. */
function majorityDigest(
  digests: ReadonlyMap<NodeName, number>,
  voters: readonly NodeName[],
): number | null {
  const found = voters.flatMap((node) => digests.get(node) ?? []);
  const count = (digest: number): number => found.filter((one) => one === digest).length;
  return found.find((digest) => count(digest) > voters.length / 2) ?? null;
}
