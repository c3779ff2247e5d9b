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
  /** Last index known to be equal in both logs. */
  match: LogIndex;
  /** First index not sent yet. */
  next: LogIndex;
  /** In `probe`: true while a probe is unanswered. */
  probed: boolean;
  /** In `probe`: the number of consecutive rejections. */
  refusals: number;
  /** Commit index in the newest message sent. */
  commitSent: LogIndex;
  /** Tick of the leader's term at which the newest answered message was sent. */
  answeredTick: number;
  /** Set while a snapshot is being sent. */
  transfer: SnapshotTransfer | null;
  /**
   * True if the follower's log is correct but its state machine has diverged. It is sent a snapshot
   * in addition to entries.
   */
  differs: boolean;
  /** Set if the follower may have a stale store. It then counts towards no majority. */
  doubt: StaleEpisode | null;
  /**
   * Id of the follower's last finished stale episode, used to drop delayed replies from that
   * episode.
   */
  endedEpisode: number | null;
}

/** The leader's record of a follower with a stale store; see stale-store.ts. */
export interface StaleEpisode {
  readonly id: number;
  /** Index of the barrier entry that the follower must have before it counts again. */
  readonly barrier: LogIndex;
  /**
   * True if the leader was elected unanimously, so the barrier need not be committed without this
   * follower.
   */
  readonly isSettled: boolean;
  /**
   * Tick at which the leader first told the follower that it is no longer stale (`endsDoubt`); null
   * if it has not yet.
   */
  endSentTick: number | null;
}

/** The progress of sending a snapshot to one follower. */
export interface SnapshotTransfer {
  /** The snapshot's log index. */
  readonly index: LogIndex;
  /** Number of bytes that the follower has received. */
  held: number;
  /** Tick at which the next part was sent; null if it has not been sent yet. */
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
 * Handles a rejection that suggests retrying after `hint`. A current rejection has `match` <=
 * `hint` < `next - 1`; any other is delayed or a duplicate and is ignored. The first hint is used
 * as is, since it is usually the end of a lagging log. After that the backoff doubles, so a
 * divergence of n entries costs O(log n) probes and at most n resent entries.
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
 * True while entries are in flight. New entries and commit updates then wait for the
 * acknowledgement and go out in one message, since a follower writes one batch at a time anyway and
 * each message has a cost. The next heartbeat detects a lost message.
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
