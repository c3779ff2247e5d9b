/**
 * A sole voter commits and applies entries in the same step in which it appends them, and reports
 * nothing before the write is durable. If its process ends first, the entries never existed, and
 * the checkers must forget them.
 */
import type { LogIndex, NodeName } from "@quorate/core";

interface Step {
  lastIndex: LogIndex;
  isOpen: boolean;
  readonly undo: (() => void)[];
}

export class UnwrittenCommits {
  /** The latest step of each node in which it was the first to apply an entry. */
  readonly #steps = new Map<NodeName, Step>();

  /** Records how to forget the entry at `index`, which `node` is the first to apply. */
  applied(node: NodeName, index: LogIndex, undo: () => void): void {
    const known = this.#steps.get(node);
    const step = known?.isOpen === true ? known : { lastIndex: index, isOpen: true, undo: [] };
    step.lastIndex = index;
    step.undo.push(undo);
    this.#steps.set(node, step);
  }

  endStep(node: NodeName): void {
    const step = this.#steps.get(node);
    if (step !== undefined) step.isOpen = false;
  }

  /** `storedIndex` is the last entry on the node's disk. */
  processEnded(node: NodeName, storedIndex: LogIndex): void {
    const step = this.#steps.get(node);
    this.#steps.delete(node);
    if (step === undefined || step.lastIndex <= storedIndex) return;
    for (const undo of step.undo.toReversed()) undo();
  }
}
