/**
 * Replicas that applied the same entries are equal; whether they are is compared. Each makes a
 * digest of its state at the same entries and sends it to the leader, who finds the one that
 * differs: what most voters have is right. That one gets the state again; a leader that finds
 * itself wrong hands over, to be put right by the next one. A program that keeps more in the state
 * than another has a higher feature level: only equals are compared.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import type { StateDigest } from "../io/packet.ts";

export interface Difference {
  /** They have another state than most. */
  readonly nodes: readonly NodeName[];
  /** Voters that have it right. */
  readonly healthy: readonly NodeName[];
  readonly index: LogIndex;
  /** Nobody was told of a difference at this entry before. */
  readonly isNew: boolean;
}

/** Writing the state down costs some milliseconds for each MiB. */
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

  /** This node's last one. */
  get own(): StateDigest | null {
    return this.#own;
  }

  made(digest: StateDigest): void {
    this.#own = digest;
  }

  note(node: NodeName, digest: StateDigest): void {
    this.#others.set(node, digest);
  }

  /** The state here came from a leader, whole. */
  replaced(): void {
    this.#own = null;
  }

  /** Another one leads: what was told to this node is of the past. */
  leaderChanged(): void {
    this.#others.clear();
  }

  /**
   * What can be said now. Each node is named once, but for this one: it tries to hand over until it
   * has.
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

/** What more than half of the voters have. */
function majorityDigest(
  digests: ReadonlyMap<NodeName, number>,
  voters: readonly NodeName[],
): number | null {
  const found = voters.flatMap((node) => digests.get(node) ?? []);
  const count = (digest: number): number => found.filter((one) => one === digest).length;
  return found.find((digest) => count(digest) > voters.length / 2) ?? null;
}
