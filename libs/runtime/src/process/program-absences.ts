/**
 * Agents and other programs that are gone for a moment, because their package is being replaced.
 * One that has worked here since the boot is worth waiting for. One that never has is not: on a
 * node without the software "not installed" is the right answer, and a quick one.
 */

/** npm takes seconds to replace a package, and half a minute on a busy machine. */
const ABSENCE_MS_MAX = 60_000;

export class ProgramAbsences {
  readonly #worked: Set<string>;
  readonly #missingSinceMs = new Map<string, number>();

  /** `worked`: names of those that are known to have worked already. */
  constructor(worked: Iterable<string> = []) {
    this.#worked = new Set(worked);
  }

  noteWorked(name: string): void {
    this.#worked.add(name);
    this.#missingSinceMs.delete(name);
  }

  /**
   * Asked whenever it is missing: whether it may soon be back. Its time is counted once for all who
   * ask, so that several operations do not wait one after the other.
   */
  mayReturn(name: string, nowMs: number): boolean {
    if (!this.#worked.has(name)) return false;
    const sinceMs = this.#missingSinceMs.get(name) ?? nowMs;
    this.#missingSinceMs.set(name, sinceMs);
    return nowMs - sinceMs < ABSENCE_MS_MAX;
  }
}
