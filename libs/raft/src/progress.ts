/**
 * The leader's view of one follower's log, and the flow control for it. Source: etcd-io/raft,
 * tracker.
 * - `probe`: the match point is unknown. One append is sent at a time; if it is lost, a heartbeat
 *   repeats the probe without entries.
 * - `replicate`: a batch is sent, and the next one after it is acknowledged. Entries `match + 1` to
 *   `next - 1` are in flight.
 *
 * Invariant: `match` < `next`.
 */
import type { LogIndex } from "@quorate/core";

export interface Progress {
  state: "probe" | "replicate";
  /** The last index up to which the follower's log is known to match the leader's. */
  match: LogIndex;
  /** First index not sent yet. */
  next: LogIndex;
  /** In `probe`: true while a probe is unanswered. */
  probed: boolean;
  /** In `probe`: the number of consecutive rejections. */
  refusals: number;
  /** Commit index in the newest message sent. */
  commitSent: LogIndex;
  /** The leader tick at which the newest message that this follower has answered was sent. */
  answeredTick: number;
  /** Set while a snapshot is being sent. */
  transfer: SnapshotTransfer | null;
  /**
   * True if the follower's log is correct but its state machine has diverged. The follower is then
   * sent a snapshot in addition to entries.
   */
  differs: boolean;
  /**
   * Set if the follower's store may be stale, for example restored from a backup. The follower then
   * counts towards no majority.
   */
  doubt: StaleEpisode | null;
  /**
   * Id of the last period in which the follower's store was stale (`StaleEpisode`), used to drop
   * delayed replies from that period.
   */
  endedEpisode: number | null;
}

/**
 * The leader's record of one period ("episode") in which a follower's store is stale, for example
 * after a restore from a backup. See stale-store.ts.
 */
export interface StaleEpisode {
  readonly id: number;
  /**
   * Index of the empty "barrier" entry that the follower must store before it counts towards
   * majorities again.
   */
  readonly barrier: LogIndex;
  /**
   * True if the leader was elected unanimously. The follower then only has to store the barrier
   * entry, without waiting for the other voters to commit that entry.
   */
  readonly isSettled: boolean;
  /**
   * The tick at which the leader first notified the follower that its store no longer counts as
   * stale (`endsDoubt`); null until then.
   */
  endSentTick: number | null;
}

/** The progress of sending a snapshot to one follower. */
export interface SnapshotTransfer {
  /** The snapshot's log index. */
  readonly index: LogIndex;
  /** Number of bytes that the follower has received. */
  held: number;
  /**
   * The tick at which the part that awaits acknowledgement was sent; null if the next part has not
   * been sent yet.
   */
  sentTick: number | null;
  /** Tick at which `held` last grew. */
  grownTick: number;
}

/** Starts probing, on the optimistic guess that the logs match up to `lastIndex`. */
export function beginProgress(lastIndex: LogIndex, answeredTick: number): Progress {
  return {
    state: "probe",
    match: 0,
    next: lastIndex + 1,
    probed: false,
    refusals: 0,
    commitSent: 0,
    answeredTick,
    transfer: null,
    differs: false,
    doubt: null,
    endedEpisode: null,
  };
}

/**
 * Records that the follower has all entries up to `index`. Delayed or duplicate replies change
 * nothing.
 */
export function accepted(progress: Progress, index: LogIndex): void {
  if (index < progress.match) return;
  progress.match = index;
  progress.refusals = 0;
  if (progress.state === "probe") {
    progress.state = "replicate";
    progress.next = index + 1;
  } else {
    progress.next = Math.max(progress.next, index + 1);
  }
}

/**
 * Handles a rejected append, where `hint` is the index after which the follower suggests retrying.
 * A rejection is ignored as delayed or duplicated unless `match` <= `hint` < `next - 1`. The first
 * rejection retries right after `hint`, which is usually the end of a lagging log. Further
 * rejections go back 1, 3, 7, ... entries from `hint`, so a divergence of n entries costs O(log n)
 * probes and at most n resent entries.
 */
export function refused(progress: Progress, hint: LogIndex): void {
  if (hint < progress.match || hint + 1 >= progress.next) return;
  const stepBack = 2 ** progress.refusals - 1;
  progress.state = "probe";
  progress.next = Math.max(progress.match, hint - stepBack) + 1;
  progress.probed = false;
  progress.refusals += 1;
}

/** Returns how many entries may be sent now. */
export function sendable(progress: Progress, inFlightMax: number): number {
  if (progress.state === "probe") return progress.probed ? 0 : inFlightMax;
  return Math.max(0, inFlightMax - (progress.next - 1 - progress.match));
}

/**
 * True while entries sent to the follower are unacknowledged. New entries and commit updates then
 * wait for the acknowledgement and are sent together, which saves messages; the follower writes
 * only one batch at a time anyway. If a message is lost, the next heartbeat detects the loss.
 */
export function hasInFlight({ state, next, match }: Progress): boolean {
  return state === "replicate" && next - 1 > match;
}

/** Records that an append with `count` entries, starting at `next`, was sent. */
export function sent(progress: Progress, count: number, commit: LogIndex): void {
  progress.commitSent = commit;
  if (progress.state === "probe") progress.probed = true;
  else progress.next += count;
}
