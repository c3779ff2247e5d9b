/**
 * Tracks which nodes are healthy, and so must never be fenced. A node is healthy if all of these
 * conditions held for the last AFTERMATH_MS:
 * - The node had power and was a cluster member.
 * - The node had no fault in its processes, agents, disk or cable.
 * - The node exchanged messages in both directions with more than half of all nodes (counting
 *   itself), and those nodes had no faults either.
 *
 * This check is a narrower form of the simulator's invariant 8. As in the simulator, two nodes that
 * cannot reach each other are still healthy if a majority reaches both.
 */
import { type Fault, isCut, touchedNodes } from "./fault.ts";

/** How long after the end of a fault a node may still be affected. */
export const AFTERMATH_MS = 15_000;

export interface Situation {
  readonly nodes: readonly string[];
  /** The nodes that were powered off or lost, and have not rejoined yet. */
  readonly away: ReadonlySet<string>;
  readonly faults: readonly Fault[];
}

/** Returns the nodes that are faulty now, or cut off from a fault-free majority. */
export function faultyNodes({ nodes, away, faults }: Situation): ReadonlySet<string> {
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

interface FaultPeriod {
  readonly fromMs: number;
  /** The time at which the fault ended, or null while the fault lasts. */
  untilMs: number | null;
}

/**
 * Keeps each node's fault history. Cluster events arrive with a delay, so a node's health must be
 * looked up for a time in the past.
 */
export class Health {
  readonly #periods = new Map<string, FaultPeriod[]>();

  /**
   * Records which nodes are faulty at `atMs`. Call this method whenever the faults or the
   * membership may have changed.
   */
  sample(atMs: number, situation: Situation): void {
    const faulty = faultyNodes(situation);
    for (const node of situation.nodes) {
      const periods = this.#periods.get(node) ?? [];
      this.#periods.set(node, periods);
      const last = periods.at(-1);
      const isOpen = last !== undefined && last.untilMs === null;
      if (faulty.has(node) && !isOpen) periods.push({ fromMs: atMs, untilMs: null });
      if (!faulty.has(node) && isOpen) last.untilMs = atMs;
    }
  }

  /** Returns how long the node had been fault-free at `atMs`, or 0 if it had a fault then. */
  faultFreeMs(node: string, atMs: number): number {
    const last = this.#periods.get(node)?.findLast(({ fromMs }) => fromMs <= atMs);
    if (last === undefined) return Number.POSITIVE_INFINITY;
    return last.untilMs === null ? 0 : Math.max(0, atMs - last.untilMs);
  }

  wasHealthy(node: string, atMs: number): boolean {
    return this.faultFreeMs(node, atMs) > AFTERMATH_MS;
  }
}
