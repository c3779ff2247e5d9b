/** Calculates an outage from the client's acknowledged commits. */

export const COMMIT_INTERVAL_MS = 50;
/** A longer wait for a commit is an outage, even if the server stays the same. */
const STALL_MS = 500;
/** An outage is over when commits have succeeded for this long. */
const STEADY_MS = 2_000;

export interface Commit {
  readonly row: number;
  /** The wall-clock time of the acknowledgement. */
  readonly atMs: number;
  readonly address: string;
  /** Identifies the server process, by its start time. */
  readonly server: string;
}

export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Returns the periods without commits, or null until another server process commits steadily.
 * `commits` begins with the last one before the fault.
 */
export function outageGaps(commits: readonly Commit[]): readonly Gap[] | null {
  const last = commits.at(-1);
  if (last === undefined || last.server === commits[0]!.server) return null;
  const gaps = commits.slice(1).flatMap(({ atMs, server }, index) => {
    const previous = commits[index]!;
    const isGap = server !== previous.server || atMs - previous.atMs > STALL_MS;
    return isGap ? [{ fromMs: previous.atMs, toMs: atMs }] : [];
  });
  return last.atMs - gaps.at(-1)!.toMs >= STEADY_MS ? gaps : null;
}
