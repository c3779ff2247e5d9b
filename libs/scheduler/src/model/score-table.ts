/**
 * A score table lists the nodes that a resource is allowed on, with their scores, in an array
 * indexed by `Node.index`. The resource cannot run on a node that is missing from its table.
 */
import { addScores } from "./score.ts";

/**
 * The resource-discovery modes, which control probing on a node. A higher value takes precedence.
 */
export const DISCOVERY = { always: 0, never: 1, exclusive: 2 } as const;
export type Discovery = (typeof DISCOVERY)[keyof typeof DISCOVERY];

/**
 * The array value for a node that is not in the score table. The value is lower than any real
 * score.
 */
const ABSENT = -0x4000_0000;

/** The lists 0 to n - 1, by n. Most tables list every node, and share one of these. */
const ALL_INDEXES: (readonly number[] | undefined)[] = [];

export class ScoreTable {
  /** Indexed by `Node.index`. Nodes beyond the end of the array are not listed. */
  #scores: number[];
  /**
   * The cached result of `listed()`. Copies of the table share the cache, because the set of nodes
   * changes less often than the scores.
   */
  #listed: readonly number[] | null = null;
  /** The cached result of `notZero()`. */
  #notZero: readonly number[] | null = null;
  /** The resource-discovery mode of each node. Null as long as every node has the mode `always`. */
  #discovery: Discovery[] | null = null;

  constructor(scores: number[] = []) {
    this.#scores = scores;
  }

  has(node: number): boolean {
    return (this.#scores[node] ?? ABSENT) !== ABSENT;
  }

  /**
   * Returns the node's score, or 0 if the node is not in the table. Use `has` to distinguish a
   * missing node from a score of 0.
   */
  get(node: number): number {
    const score = this.#scores[node] ?? ABSENT;
    return score === ABSENT ? 0 : score;
  }

  set(node: number, score: number): void {
    if (!this.has(node)) {
      this.#listed = null;
      while (this.#scores.length < node) this.#scores.push(ABSENT);
    }
    this.#scores[node] = score | 0;
    this.#notZero = null;
  }

  /**
   * Adds `score` to the node's score. A node that is not in the table yet starts with the score
   * `base`.
   */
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

  /** Returns the indexes of the listed nodes in ascending order. */
  listed(): readonly number[] {
    if (this.#listed !== null) return this.#listed;
    const scores = this.#scores;
    this.#listed = scores.includes(ABSENT)
      ? indexesWhere(scores, (score) => score !== ABSENT)
      : (ALL_INDEXES[scores.length] ??= indexesWhere(scores, () => true));
    return this.#listed;
  }

  /** Returns the indexes of the listed nodes whose score is not 0, in ascending order. */
  notZero(): readonly number[] {
    return (this.#notZero ??= indexesWhere(
      this.#scores,
      (score) => score !== 0 && score !== ABSENT,
    ));
  }

  /** Gives `replacement` to every node that has `score`. */
  replace(score: number, replacement: number): void {
    for (const node of this.listed()) if (this.#scores[node] === score) this.set(node, replacement);
  }

  copy(): ScoreTable {
    const other = new ScoreTable(this.#scores.slice());
    other.#listed = this.listed();
    other.#discovery = this.#discovery?.slice() ?? null;
    return other;
  }
}

function indexesWhere(scores: readonly number[], matches: (score: number) => boolean): number[] {
  const nodes: number[] = [];
  for (let node = 0; node < scores.length; node++) if (matches(scores[node]!)) nodes.push(node);
  return nodes;
}
