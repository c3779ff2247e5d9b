/**
 * Which nodes are healthy, that is, must not be fenced whatever the cluster thinks of them. A node
 * is healthy when for AFTERMATH_MS
 *
 * - it had power, and was in the cluster,
 * - no fault was in it: its programs, agents, disk and cable were sound, and
 * - it exchanged messages, in both directions, with more than half of all nodes, itself included,
 *   of which all the others were sound too.
 *
 * This is invariant 8, and narrower than what the simulation asks for: there, too, two nodes that
 * do not hear each other are healthy while most hear both.
 */
import { type Fault, isCut, touchedNodes } from "./fault.ts";

/** Longest time in which a fault that is over may still have consequences for a node. */
export const AFTERMATH_MS = 15_000;

export interface Situation {
  readonly nodes: readonly string[];
  /** Without power, or lost, and not in the cluster again yet. */
  readonly away: ReadonlySet<string>;
  readonly faults: readonly Fault[];
}

/** Nodes that something is wrong with now. */
export function troubledNodes({ nodes, away, faults }: Situation): ReadonlySet<string> {
  const touched = new Set([...away, ...faults.flatMap(touchedNodes)]);
  const sound = nodes.filter((node) => !touched.has(node));
  const isInMajority = (node: string): boolean => {
    const reached = sound.filter(
      (other) => !isCut(faults, node, other) && !isCut(faults, other, node),
    );
    return 2 * reached.length > nodes.length;
  };
  return new Set(nodes.filter((node) => touched.has(node) || !isInMajority(node)));
}

interface Trouble {
  readonly fromMs: number;
  /** Null while it lasts. */
  untilMs: number | null;
}

/** Remembers the troubles of each node, for events are heard of later than they happen. */
export class Health {
  readonly #troubles = new Map<string, Trouble[]>();

  /** To be called whenever something may have changed. */
  look(atMs: number, situation: Situation): void {
    const troubled = troubledNodes(situation);
    for (const node of situation.nodes) {
      const troubles = this.#troubles.get(node) ?? [];
      this.#troubles.set(node, troubles);
      const last = troubles.at(-1);
      const isOpen = last !== undefined && last.untilMs === null;
      if (troubled.has(node) && !isOpen) troubles.push({ fromMs: atMs, untilMs: null });
      if (!troubled.has(node) && isOpen) last.untilMs = atMs;
    }
  }

  /** For how long nothing had been wrong with the node at that moment; 0 when something was. */
  soundMs(node: string, atMs: number): number {
    const last = this.#troubles.get(node)?.findLast(({ fromMs }) => fromMs <= atMs);
    if (last === undefined) return Number.POSITIVE_INFINITY;
    return last.untilMs === null ? 0 : Math.max(0, atMs - last.untilMs);
  }

  wasHealthy(node: string, atMs: number): boolean {
    return this.soundMs(node, atMs) > AFTERMATH_MS;
  }
}
