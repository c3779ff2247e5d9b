/** Holds back the scheduler's findings that are normal for a while (`Finding.graceMs`). */
import { type Finding, type MonotonicMs, problemKey } from "@quorate/core";

export class GracePeriods {
  /** The end of each period, by problem key. A period is not extended while its finding lasts. */
  #endsMs: ReadonlyMap<string, MonotonicMs> = new Map();

  /** Call for every decision, because only the first one may name the period. */
  onDecision(findings: readonly Finding[], nowMs: MonotonicMs): void {
    this.#endsMs = new Map(
      findings.map((finding) => {
        const key = problemKey(finding);
        return [key, this.#endsMs.get(key) ?? nowMs + (finding.graceMs ?? 0)];
      }),
    );
  }

  isOver(finding: Finding, nowMs: MonotonicMs): boolean {
    return nowMs >= (this.#endsMs.get(problemKey(finding)) ?? nowMs);
  }
}
