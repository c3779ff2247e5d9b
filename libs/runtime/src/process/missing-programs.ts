/**
 * Tracks agents and other programs that are briefly missing during a package upgrade. If a missing
 * program has run successfully since boot, callers wait for it to return. Any other missing program
 * is reported as "not installed" without delay.
 */

/**
 * How long to wait for a missing program. npm takes seconds to replace a package, and half a minute
 * on a busy machine.
 */
const ABSENCE_MS_MAX = 60_000;

export class ProgramAbsences {
  readonly #worked: Set<string>;
  readonly #missingSinceMs = new Map<string, number>();

  /** `worked` lists the programs that are already known to have worked. */
  constructor(worked: Iterable<string> = []) {
    this.#worked = new Set(worked);
  }

  noteWorked(name: string): void {
    this.#worked.add(name);
    this.#missingSinceMs.delete(name);
  }

  /**
   * Call this when a program is missing. Returns true if the caller should wait for the program to
   * reappear. All callers share one grace period per program, so that several operations do not
   * each wait in turn.
   */
  mayReturn(name: string, nowMs: number): boolean {
    if (!this.#worked.has(name)) return false;
    const sinceMs = this.#missingSinceMs.get(name) ?? nowMs;
    this.#missingSinceMs.set(name, sinceMs);
    return nowMs - sinceMs < ABSENCE_MS_MAX;
  }
}
