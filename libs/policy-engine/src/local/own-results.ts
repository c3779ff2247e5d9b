/** The results of this node's executor. Without quorum, the log does not have them. */
import { type OperationResult, isFailure } from "@quorate/executor";

export class OwnResults {
  /** The last result of each resource, including recurring monitors. */
  readonly last: Map<string, OperationResult> = new Map();
  readonly lastNonRecurring: Map<string, OperationResult> = new Map();
  /** Probes and fence devices are left out. */
  lastFailure: OperationResult | null = null;

  note(result: OperationResult): void {
    if (result.status === "cancelled") return;
    const { resource, task, intervalMs, agent } = result.operation;
    this.last.set(resource, result);
    if (intervalMs === 0) this.lastNonRecurring.set(resource, result);
    const isProbe = task === "monitor" && intervalMs === 0;
    if (isFailure(result) && !isProbe && agent.class !== "stonith") this.lastFailure = result;
  }
}
