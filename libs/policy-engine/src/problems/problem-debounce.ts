/**
 * Debounces findings (faults detected right now) into problems (faults that are reported). A
 * finding must persist briefly before it becomes a problem, and must be absent for a while before
 * the problem ends. Each recurrence lengthens the required absence, so a flapping condition counts
 * as one problem.
 */
import type { MonotonicMs, Time } from "@quorate/core";
import {
  type Finding,
  type Recorded,
  compareSeverities,
  conditionKey,
  entryOf,
} from "@quorate/health";

/**
 * A detected fault. If another node has already debounced the fault, `sinceMs` holds the start time
 * that the other node recorded.
 */
type Found = Finding & Partial<Recorded>;

export interface DebounceTimes {
  /** How long a fault must be detected without a break, unless its kind has a delay. */
  readonly beginMs: number;
  /** How long a fault must be absent before the problem ends. */
  readonly endMs: number;
}

interface Entry {
  problem: Recorded;
  /** Since when the fault has been detected without a break, or null if the fault is absent now. */
  foundSinceMs: MonotonicMs | null;
  /**
   * When the fault was last detected. `worstAtMs` is when the fault was last detected at its
   * recorded severity.
   */
  foundAtMs: MonotonicMs;
  worstAtMs: MonotonicMs;
  counts: boolean;
  hasCounted: boolean;
  /** How many times the fault has disappeared and come back. */
  returns: number;
}

const END_MS_MAX = 300_000;
/** A problem is labelled as flapping after this many recurrences. */
const FLAPPING_RETURNS = 2;
/** A fault that comes back after being absent for this long counts as a new problem. */
const FORGET_MS = 600_000;

export function asFlapping(problem: Recorded): Recorded {
  if (problem.isFlapping === true) return problem;
  return { ...problem, isFlapping: true, text: `${problem.text} (it comes and goes)` };
}

export class ProblemDebounce {
  readonly #times: DebounceTimes;
  readonly #entries = new Map<string, Entry>();

  /** `known` lists the problems that are already active, such as those of a previous DC. */
  constructor(times: DebounceTimes, known: readonly Recorded[], nowMs: MonotonicMs) {
    this.#times = times;
    for (const problem of known) {
      const seen = { foundSinceMs: null, foundAtMs: nowMs, worstAtMs: nowMs };
      const entry = { problem, ...seen, counts: true, hasCounted: true, returns: 0 };
      this.#entries.set(conditionKey(problem), entry);
    }
  }

  /**
   * Returns the active problems. A problem that is missing from `found` stays active as long as
   * `isMasked(problem)` is true.
   */
  update(
    found: readonly Found[],
    time: Time,
    isMasked: (problem: Recorded) => boolean = () => false,
  ): readonly Recorded[] {
    const present = new Set(found.map(conditionKey));
    for (const finding of found) this.#find(finding, time);
    for (const [key, entry] of this.#entries) {
      if (present.has(key)) continue;
      if (entry.counts && isMasked(entry.problem)) {
        entry.problem = { ...entry.problem, isMasked: true };
        entry.foundAtMs = time.nowMs;
      }
      this.#miss(key, entry, time.nowMs);
    }
    const counting = [...this.#entries.values()].filter(({ counts }) => counts);
    return counting.map(({ problem, returns }) =>
      returns < FLAPPING_RETURNS ? problem : asFlapping(problem),
    );
  }

  #find(finding: Found, { nowMs, wallMs }: Time): void {
    const key = conditionKey(finding);
    const known = this.#entries.get(key);
    if (known !== undefined) this.#findAgain(known, finding, { nowMs, wallMs });
    const entry = known ?? {
      problem: { sinceMs: wallMs, ...finding },
      foundSinceMs: nowMs,
      foundAtMs: nowMs,
      worstAtMs: nowMs,
      counts: false,
      hasCounted: false,
      returns: 0,
    };
    this.#entries.set(key, entry);
    const delayMs = finding.delayMs ?? entryOf(finding).delayMs ?? this.#times.beginMs;
    entry.counts ||= nowMs - (entry.foundSinceMs ?? nowMs) >= delayMs;
    entry.hasCounted ||= entry.counts;
  }

  #findAgain(entry: Entry, finding: Found, { nowMs, wallMs }: Time): void {
    const { isMasked = false, ...problem } = entry.problem;
    entry.problem = problem;
    if (entry.foundSinceMs === null) {
      entry.foundSinceMs = nowMs;
      // Count a recurrence, unless the problem may have been present all along: it was inherited
      // from a previous DC, or masked (see superseded-problems.ts)
      if (nowMs > entry.foundAtMs && !(isMasked && entry.counts)) entry.returns += 1;
      if (!entry.counts) entry.problem = { sinceMs: wallMs, ...finding };
    }
    entry.foundAtMs = nowMs;
    const isBetter = compareSeverities(finding, entry.problem) > 0;
    if (!isBetter) entry.worstAtMs = nowMs;
    else if (nowMs - entry.worstAtMs < this.#endMs(entry)) return;
    entry.problem = { ...finding, sinceMs: entry.problem.sinceMs };
  }

  #miss(key: string, entry: Entry, nowMs: MonotonicMs): void {
    entry.foundSinceMs = null;
    const goneMs = nowMs - entry.foundAtMs;
    if (goneMs >= this.#endMs(entry)) entry.counts = false;
    if (!entry.hasCounted || goneMs >= FORGET_MS) this.#entries.delete(key);
  }

  #endMs({ returns }: Entry): number {
    return Math.min(this.#times.endMs * 2 ** returns, END_MS_MAX);
  }
}
