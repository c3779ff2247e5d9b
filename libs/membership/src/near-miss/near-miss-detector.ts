/**
 * Records near misses: delays that could have caused a healthy node to be suspected. A near miss is
 * a scheduling delay of the membership service or a gap in a peer's heartbeats, and is recorded
 * with its likely cause. The records are diagnostic only and do not affect failure detection. Pure:
 * the caller supplies the kernel's counters.
 *
 * A gap is recorded only if it ends with a heartbeat from the same peer process, so reboots and
 * restarts are not near misses. Time in which this process did not run is not counted against a
 * peer.
 */
import type { MonotonicMs, NodeName, SessionId } from "@quorate/core";
import type { Beat } from "../types.ts";
import { type Delay, type DelayCause, type SchedulingCounters, delayCause } from "./delay-cause.ts";
import { type NearMiss, NearMissRecord } from "./near-miss-record.ts";

export interface NearMissConfig {
  readonly node: NodeName;
  readonly session: SessionId;
  /** The heartbeat interval, which is also the longest regular interval between two ticks. */
  readonly beatIntervalMs: number;
}

export interface NearMissPorts {
  /**
   * Reads the kernel's scheduling counters. Called once per `SAMPLE_INTERVAL_MS`, and after each
   * scheduling delay.
   */
  readonly readCounters: () => SchedulingCounters;
  readonly onRecorded: (node: NodeName, delay: Delay) => void;
}

/** A gap in a peer's heartbeats that has ended, but whose cause is not decided yet. */
interface Silence {
  readonly durationMs: number;
  readonly endedAtMs: MonotonicMs;
  /** Sequence number of the last heartbeat before the silence. */
  readonly sequence: number;
  /** The longest scheduling delay that the peer has reported since the gap. */
  reported: Delay | null;
}

interface Sender {
  readonly session: SessionId;
  sequence: number;
  heardAtMs: MonotonicMs;
  silence: Silence | null;
}

/** Gaps shorter than this many heartbeat intervals are ordinary jitter. */
const GAP_INTERVALS_MIN = 3;
/**
 * Heartbeat intervals to wait after a gap before deciding its cause, so that buffered heartbeats
 * and the peer's own delay report can arrive.
 */
const SETTLE_INTERVALS = 5;
/** Number of heartbeat intervals for which our heartbeats report a local scheduling delay. */
const ANNOUNCE_INTERVALS = 10;
const SAMPLE_INTERVAL_MS = 1_000;
/** Maximum number of heartbeat senders tracked. No cluster has this many nodes. */
const SENDERS_MAX = 256;

export class NearMissDetector {
  readonly #config: NearMissConfig;
  readonly #ports: NearMissPorts;
  readonly #record: NearMissRecord = new NearMissRecord();
  readonly #senders = new Map<NodeName, Sender>();
  #sample: { readonly counters: SchedulingCounters; readonly atMs: MonotonicMs } | null = null;
  #ranAtMs: MonotonicMs = 0;
  #announced: { readonly delay: Delay; readonly untilMs: MonotonicMs } | null = null;

  constructor(config: NearMissConfig, ports: NearMissPorts) {
    this.#config = config;
    this.#ports = ports;
  }

  /** The recent local delay to announce in heartbeats; null if there is none. */
  get recentDelay(): Delay | null {
    return this.#announced?.delay ?? null;
  }

  list(nowMs: MonotonicMs): readonly NearMiss[] {
    return this.#record.list(nowMs);
  }

  onTick(nowMs: MonotonicMs): void {
    this.#checkOwnDelay(nowMs);
    if (this.#sample === null || nowMs - this.#sample.atMs >= SAMPLE_INTERVAL_MS)
      this.#sample = { counters: this.#ports.readCounters(), atMs: nowMs };
    if (this.#announced !== null && nowMs > this.#announced.untilMs) this.#announced = null;
    const settleMs = SETTLE_INTERVALS * this.#config.beatIntervalMs;
    for (const [node, sender] of this.#senders) {
      if (sender.silence !== null && nowMs - sender.silence.endedAtMs >= settleMs)
        this.#recordSilence(node, sender);
    }
  }

  /**
   * Records a received heartbeat, which the caller must have authenticated. No heartbeat was due
   * before `expectedFromMs`, because of idle mode.
   */
  onBeat(beat: Beat, nowMs: MonotonicMs, expectedFromMs: MonotonicMs = -Infinity): void {
    this.#checkOwnDelay(nowMs);
    const { node, session, beatIntervalMs } = this.#config;
    if (beat.state === "daemon-down" || beat.echoes[node] !== session) return;
    const sender = this.#senders.get(beat.from);
    if (sender?.session !== beat.session) return this.#addSender(beat, nowMs);
    if (beat.sequence <= sender.sequence) return;
    const idleMs = Math.max(Math.min(expectedFromMs, nowMs) - sender.heardAtMs, 0);
    const durationMs = nowMs - sender.heardAtMs - idleMs;
    if (durationMs >= GAP_INTERVALS_MIN * beatIntervalMs) {
      this.#recordSilence(beat.from, sender);
      const sequence = sender.sequence + Math.round(idleMs / beatIntervalMs);
      sender.silence = { durationMs, endedAtMs: nowMs, sequence, reported: null };
    }
    sender.sequence = beat.sequence;
    sender.heardAtMs = nowMs;
    const { silence } = sender;
    if (silence !== null && (beat.delay?.durationMs ?? 0) > (silence.reported?.durationMs ?? 0))
      silence.reported = beat.delay ?? null;
  }

  #addSender({ from, session, sequence }: Beat, nowMs: MonotonicMs): void {
    if (this.#senders.size >= SENDERS_MAX) this.#senders.clear();
    this.#senders.set(from, { session, sequence, heardAtMs: nowMs, silence: null });
  }

  /**
   * Checks whether this process has just been delayed. Runs on every input, because after a delay
   * buffered heartbeats may be read before the next tick.
   */
  #checkOwnDelay(nowMs: MonotonicMs): void {
    const { node, beatIntervalMs } = this.#config;
    const gapMs = nowMs - this.#ranAtMs;
    this.#ranAtMs = nowMs;
    if (this.#sample === null || gapMs < GAP_INTERVALS_MIN * beatIntervalMs) return;
    const after = this.#ports.readCounters();
    const cause = delayCause(gapMs, { before: this.#sample.counters, after });
    const delay = { durationMs: gapMs, cause };
    this.#sample = { counters: after, atMs: nowMs };
    this.#announced = { delay, untilMs: nowMs + ANNOUNCE_INTERVALS * beatIntervalMs };
    for (const sender of this.#senders.values()) sender.heardAtMs += gapMs;
    this.#add(node, delay, nowMs);
  }

  #recordSilence(node: NodeName, sender: Sender): void {
    const { silence } = sender;
    if (silence === null) return;
    sender.silence = null;
    const cause = silenceCause(silence, sender, this.#config.beatIntervalMs);
    this.#add(node, { durationMs: silence.durationMs, cause }, silence.endedAtMs);
  }

  #add(node: NodeName, delay: Delay, endedAtMs: MonotonicMs): void {
    this.#record.add(node, delay, endedAtMs);
    this.#ports.onRecorded(node, delay);
  }
}

/**
 * Returns the cause of a gap in a peer's heartbeats. Uses the cause that the peer reported, if any.
 * Otherwise the sequence numbers show whether the peer kept sending during the gap. If the peer
 * kept sending, the network lost or delayed the heartbeats. If not, the peer's machine was paused
 * and its clock stopped too.
 */
function silenceCause(silence: Silence, sender: Sender, beatIntervalMs: number): DelayCause {
  const { durationMs, endedAtMs, reported } = silence;
  if (reported !== null && reported.durationMs >= durationMs / 2) return reported.cause;
  const elapsedMs = durationMs + sender.heardAtMs - endedAtMs;
  const sendingMs = (sender.sequence - silence.sequence) * beatIntervalMs;
  return elapsedMs - sendingMs >= durationMs / 2 ? "paused" : "network";
}
