/**
 * The record of one boot of one node, from its first symptom until a full round trip succeeds. It
 * gives the deadline after which the node is lost. Each hold is granted once per record and has a
 * limit, so every deadline arrives. Source: docs/adr/0034-liveness-record.md.
 */
import type { BootId } from "@quorate/core";

/**
 * How long a stalled disk, or a failing election between two nodes, holds off the loss. The race
 * delay needs both nodes to reach their deadlines together, so no hold that only one of them may
 * grant is longer than that of an election.
 */
export const DISK_HOLD_MS = 120_000;
/** An announced restart of the membership service (15 s), and the time for the others to follow. */
const RESTART_HOLD_MS = 25_000;
/** The time for one more executor process to start, and to prove stable. */
const CRASH_LOOP_HOLD_MS = 12_000;

/**
 * Why a node gets more time than `pause-tolerance`. The first three also excuse missing heartbeats.
 * - `announcement`: `quorate node expect-pause`.
 * - `boot`: the node has not been admitted since the cluster started.
 * - `outage`: the node has not been reached since the cluster could commit again.
 * - `pause`: its heartbeats have only just resumed.
 * - `restart`: its services are starting.
 * - `crash-loop`: its executor keeps restarting, and the next process may be stable.
 * - `disk`: it reports a stalled data disk.
 * - `handover`: another DC may be able to reach it.
 * - `election`: it is one of two nodes, and sends heartbeats, but nothing can be committed.
 */
export type HoldReason = "announcement" | ObservedHold;
export type ObservedHold =
  | "boot"
  | "outage"
  | "pause"
  | "restart"
  | "crash-loop"
  | "disk"
  | "handover"
  | "election";

/** All times are on the clock of liveness.ts. */
export interface Limits {
  /** The longest silence that is tolerated. */
  readonly toleranceMs: number;
  /** The longest time without a round trip that is tolerated. */
  readonly roundTripMs: number;
  readonly announcedUntilMs: number;
  /**
   * Two nodes count a silence from the moment when heartbeats stopped passing in either direction,
   * so that both reach their deadlines together. Infinity in larger clusters.
   */
  readonly apartSinceMs: number;
  /** How long a hold outlasts its cause, so that the executor has time to answer. */
  readonly commandDeadTimeMs: number;
  readonly initialDeadTimeMs: number;
}

export interface Deadline {
  readonly atMs: number;
  /** The hold that sets the deadline, or null if the tolerance does. */
  readonly hold: HoldReason | null;
}

interface Hold {
  fromMs: number;
  /** When the cause disappeared, or infinity while it lasts. */
  causeEndedAtMs: number;
}

export class LivenessRecord {
  /** A number that is unique to this record within this process. */
  readonly episode: number;
  sinceMs: number;
  bootId: BootId | null;
  /** Evidence that the silent node is dead, which ends the wait. Heartbeats refute it. */
  endedBy: string | null = null;
  #silentSinceMs: number | null = null;
  /** The evidence that a crash report has given during this silence. */
  #crash: string | null = null;
  readonly #holds = new Map<ObservedHold, Hold>();

  /** A node that keeps rebooting gets no new time to start: `previous` is its last boot's record. */
  constructor(
    { episode, sinceMs, bootId }: Pick<LivenessRecord, "episode" | "sinceMs" | "bootId">,
    previous: LivenessRecord | undefined,
  ) {
    this.episode = episode;
    this.sinceMs = sinceMs;
    this.bootId = bootId;
    for (const [reason, hold] of previous === undefined ? [] : previous.#holds)
      if (reason === "boot" || reason === "restart") this.#holds.set(reason, hold);
  }

  get silentSinceMs(): number | null {
    return this.#silentSinceMs;
  }

  /** `sinceMs` is the time of the first missed heartbeat, or null if heartbeats arrive. */
  noteSilence(sinceMs: number | null, nowMs: number): void {
    this.#silentSinceMs = sinceMs === null ? null : (this.#silentSinceMs ?? sinceMs);
    if (sinceMs === null) {
      this.endedBy = null;
      this.#crash = null;
    }
    this.noteCause("pause", sinceMs, nowMs);
  }

  /**
   * Takes a crash report as evidence, or drops it once it is refuted. It counts once per silence,
   * so that it does not return after a failed fencing has dropped it.
   */
  noteCrash(evidence: string | null): void {
    if (evidence === null && this.endedBy === this.#crash) this.endedBy = null;
    if (evidence === null || this.#crash !== null || this.#silentSinceMs === null) return;
    this.#crash = evidence;
    this.endedBy ??= evidence;
  }

  /** Grants the hold from `fromMs` unless it was granted before. Null: the cause is absent. */
  noteCause(reason: ObservedHold, fromMs: number | null, nowMs: number): void {
    const hold = this.#holds.get(reason);
    if (hold !== undefined)
      hold.causeEndedAtMs = fromMs === null ? Math.min(hold.causeEndedAtMs, nowMs) : Infinity;
    else if (fromMs !== null) this.#holds.set(reason, { fromMs, causeEndedAtMs: Infinity });
  }

  /** Keeps `elapsedMs` from counting. */
  postpone(elapsedMs: number): void {
    this.sinceMs += elapsedMs;
    for (const hold of this.#holds.values()) {
      hold.fromMs += elapsedMs;
      hold.causeEndedAtMs += elapsedMs;
    }
  }

  /** True if the hold was granted, and its cause lasts or has only just disappeared. */
  isExplainedBy(reason: ObservedHold, limits: Limits, nowMs: number): boolean {
    return (
      nowMs <= (this.#holds.get(reason)?.causeEndedAtMs ?? -Infinity) + limits.commandDeadTimeMs
    );
  }

  deadline(limits: Limits): Deadline {
    const roundTrip = latest([
      { atMs: this.sinceMs + limits.roundTripMs, hold: null },
      { atMs: limits.announcedUntilMs, hold: "announcement" },
      ...[...this.#holds.keys()].map((reason) => this.#endOf(reason, limits)),
    ]);
    if (this.#silentSinceMs === null) return roundTrip;
    if (this.endedBy !== null) return { atMs: -Infinity, hold: null };
    const silence = this.#endOfSilence(Math.min(this.#silentSinceMs, limits.apartSinceMs), limits);
    return silence.atMs <= roundTrip.atMs ? silence : roundTrip;
  }

  #endOfSilence(sinceMs: number, limits: Limits): Deadline {
    return latest([
      { atMs: sinceMs + limits.toleranceMs, hold: null },
      { atMs: limits.announcedUntilMs, hold: "announcement" },
      this.#endOf("boot", limits),
      this.#endOf("outage", limits),
    ]);
  }

  #endOf(reason: ObservedHold, limits: Limits): Deadline {
    const hold = this.#holds.get(reason);
    if (hold === undefined) return { atMs: -Infinity, hold: null };
    const limitMs = this.#limitOf(reason, hold.fromMs, limits);
    return {
      atMs: Math.min(limitMs, hold.causeEndedAtMs + limits.commandDeadTimeMs),
      hold: reason,
    };
  }

  #limitOf(reason: ObservedHold, fromMs: number, limits: Limits): number {
    switch (reason) {
      case "boot":
      case "outage":
        return fromMs + limits.initialDeadTimeMs;
      case "pause":
        return this.#endOfSilence(fromMs, limits).atMs + limits.commandDeadTimeMs;
      case "restart":
      case "handover":
        return fromMs + RESTART_HOLD_MS;
      case "crash-loop":
        return fromMs + CRASH_LOOP_HOLD_MS;
      case "disk":
        return fromMs + DISK_HOLD_MS;
      case "election": {
        // The two holds share their time while the disk stalls. Afterwards the peer can race
        const disk = this.#holds.get("disk");
        const stalledFromMs = disk?.causeEndedAtMs === Infinity ? disk.fromMs : fromMs;
        return Math.min(fromMs, stalledFromMs) + DISK_HOLD_MS;
      }
    }
  }
}

function latest(deadlines: readonly Deadline[]): Deadline {
  return deadlines.reduce((last, next) => (next.atMs > last.atMs ? next : last));
}
