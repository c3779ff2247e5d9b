/**
 * Learns from the results of one transition which operations are quick. Their cost is mostly the
 * round trip through the log, so more of them may be in flight.
 */
import { type OperationResult, isFailure } from "@quorate/executor";
import type { Action } from "@quorate/transition";

/** Times in between change nothing, because the wider window itself slows the agents down. */
const EXEC_MS = { quick: 250, slow: 1_000 };
/** One result says little: an agent may be quick for some resources only. */
const QUICK_RESULTS_MIN = 4;

export class QuickOperations {
  /** For each kind of operation, its quick results since the last slow or failed one. */
  readonly #counts = new Map<string, number>();

  has(action: Action): boolean {
    return (this.#counts.get(kindOf(action)) ?? 0) >= QUICK_RESULTS_MIN;
  }

  onResult(action: Action, result: OperationResult): void {
    const kind = kindOf(action);
    const { status, execMs } = result;
    if (status !== "done" || isFailure(result) || execMs > EXEC_MS.slow) this.#counts.delete(kind);
    else if (execMs < EXEC_MS.quick) this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
  }
}

/** The probe of a stopped resource says nothing about the monitor of a running one. */
function kindOf({ node, agent, task, intervalMs }: Action): string {
  return `${node} ${agent?.class}:${agent?.provider}:${agent?.type} ${task} ${intervalMs}`;
}
