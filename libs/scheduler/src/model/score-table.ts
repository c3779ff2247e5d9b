/**
 * The nodes a resource is allowed on, with their scores. Nodes are dense integers (`Node.index`),
 * so a table is a plain array of numbers; a node that is not listed cannot be used unless something
 * adds it.
 */
import { addScores } from "./score.ts";

/** How a resource is looked for on a node it is not known on; a higher value wins. */
export const DISCOVERY = { always: 0, never: 1, exclusive: 2 } as const;
export type Discovery = (typeof DISCOVERY)[keyof typeof DISCOVERY];

/** Stands for a node that is not listed; no score is as low. */
const ABSENT = -0x4000_0000;

export class ScoreTable {
  /** By `Node.index`; what lies beyond the end is not listed. */
  #scores: number[];
  /**
   * Made when it is asked for; copies share it, since mostly the scores change and not who is
   * listed.
   */
  #listed: readonly number[] | null = null;
  /** Null while all of it is `always`. */
  #discovery: Discovery[] | null = null;

  constructor(scores: number[] = []) {
    this.#scores = scores;
  }

  has(node: number): boolean {
    return (this.#scores[node] ?? ABSENT) !== ABSENT;
  }

  /** 0 for a node that is not listed: ask `has` first where it matters. */
  get(node: number): number {
    const score = this.#scores[node] ?? ABSENT;
    return score === ABSENT ? 0 : score;
  }

  set(node: number, score: number): void {
    if (!this.has(node)) this.#listed = null;
    while (this.#scores.length < node) this.#scores.push(ABSENT);
    this.#scores[node] = score | 0;
  }

  /** Adds to the node's score; one that is not listed starts from `base`. */
  add(node: number, score: number, base: number): void {
    this.set(node, addScores(this.has(node) ? this.get(node) : base, score));
  }

  discovery(node: number): Discovery {
    return this.#discovery?.[node] ?? DISCOVERY.always;
  }

  strengthenDiscovery(node: number, mode: Discovery): void {
    if (mode <= this.discovery(node)) return;
    this.#discovery ??= [];
    while (this.#discovery.length < node) this.#discovery.push(DISCOVERY.always);
    this.#discovery[node] = mode;
  }

  /** Numbers of the listed nodes, ascending. */
  listed(): readonly number[] {
    if (this.#listed !== null) return this.#listed;
    const nodes: number[] = [];
    for (let node = 0; node < this.#scores.length; node++)
      if (this.#scores[node] !== ABSENT) nodes.push(node);
    this.#listed = nodes;
    return nodes;
  }

  copy(): ScoreTable {
    const other = new ScoreTable(this.#scores.slice());
    other.#listed = this.#listed;
    other.#discovery = this.#discovery?.slice() ?? null;
    return other;
  }
}
