/**
 * Follows the monitors with `on-fail=fence` that fail while their resource is unmanaged. A healthy
 * probe at the end of that period ends the failure, so it counts only while the copy is unhealthy.
 */
import { type Call, isProbe } from "./call.ts";
import type { Copy } from "./copies.ts";

export class OldFailures {
  /** The value is true if the last monitor or probe has found the copy healthy. */
  readonly #hasRecovered = new Map<Copy, boolean>();

  onFailure(copy: Copy): void {
    this.#hasRecovered.set(copy, false);
  }

  onMonitor(
    call: Call,
    copy: Copy,
    { isHealthy, isManaged }: { readonly isHealthy: boolean; readonly isManaged: boolean },
  ): void {
    if (!this.#hasRecovered.has(copy)) return;
    if (isHealthy && isManaged && isProbe(call)) this.#hasRecovered.delete(copy);
    else this.#hasRecovered.set(copy, isHealthy);
  }

  justifyFencing(node: string): boolean {
    return [...this.#hasRecovered].some(([copy, isOver]) => copy.node === node && !isOver);
  }

  onPowerLoss(node: string): void {
    for (const copy of this.#hasRecovered.keys())
      if (copy.node === node) this.#hasRecovered.delete(copy);
  }
}
