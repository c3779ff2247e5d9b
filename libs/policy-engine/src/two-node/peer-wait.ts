/**
 * Decides how long one of two voters waits for its unresponsive peer before it fences the peer. The
 * waits only delay the fencing, and prove nothing. Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { PeerReport } from "@quorate/membership";
import { RunningClock } from "../liveness/clock-excluding-pauses.ts";
import { secondsText } from "../liveness/format-seconds.ts";
import { DISK_ALLOWANCE_MS, type Suspect } from "../liveness/pause-allowances.ts";
import type { TwoNodeContext } from "./context.ts";

/**
 * - `silent`: the peer's heartbeats have stopped.
 * - `unseen`: this node's membership service has restarted, and has had no heartbeat since.
 * - `leaderless`: the peer sends heartbeats, but the two nodes cannot elect a leader.
 */
type Cause = "silent" | "unseen" | "leaderless";

/**
 * The longest time for which the race delay waits for a fence device to answer. While the whole
 * network is down, both nodes would otherwise keep trying, and succeed together when it returns.
 */
const DEVICE_WAIT_MS = 60_000;

interface Episode {
  readonly id: number;
  readonly cause: Cause;
  /** On the `RunningClock`, like the other times. */
  readonly sinceMs: number;
  /** The earliest time from which the race delay counts. A failed fencing moves it. */
  delayFromMs: number;
  /** True once a fence device has answered a status query. */
  hasDeviceAnswered: boolean;
  /** Why the wait was ended early, or null if it was not. */
  endedBy: string | null;
}

export class PeerWait {
  readonly #context: TwoNodeContext;
  readonly #clock = new RunningClock();
  #episode: Episode | null = null;
  #episodes = 0;

  constructor(context: TwoNodeContext) {
    this.#context = context;
  }

  /** True while the peer is unresponsive. */
  get isOpen(): boolean {
    return this.#episode !== null;
  }

  /** True while the peer sends no heartbeats. */
  get isSilent(): boolean {
    return this.#episode !== null && this.#episode.cause !== "leaderless";
  }

  /** Call in every step. `peer` is undefined if there is no peer to wait for. */
  update(peer: PeerReport | undefined, nowMs: MonotonicMs): void {
    const { config, observations } = this.#context;
    this.#clock.advance(nowMs);
    const cause = causeOf(peer, observations.raft.leader !== null);
    if (cause === (this.#episode?.cause ?? null)) return;
    this.#episodes += 1;
    const sinceMs = this.#clock.runningMs - (cause === "silent" ? (config.deadTimeMs ?? 600) : 0);
    const start = { id: this.#episodes, sinceMs, delayFromMs: this.#clock.runningMs };
    this.#episode =
      cause === null ? null : { ...start, cause, hasDeviceAnswered: false, endedBy: null };
  }

  /** Returns the state of the wait. `delayMs` is this node's delay in a fence race. */
  suspect(node: NodeName, delayMs: number, nowMs: MonotonicMs): Suspect {
    const episode = this.#episode!;
    const { runningMs } = this.#clock;
    const announcedMs = this.#context.allowances.expectedPauses.leftMs(node, nowMs);
    if (announcedMs > 0) episode.delayFromMs = runningMs + announcedMs;
    const dueMs = Math.max(episode.sinceMs + this.#allowanceMs(episode.cause), episode.delayFromMs);
    const leftMs = episode.endedBy === null ? Math.max(dueMs + delayMs - runningMs, 0) : 0;
    return { node, episode: episode.id, silentMs: runningMs - episode.sinceMs, leftMs };
  }

  /** Call when a fence device has reported the peer's power status. */
  onDeviceAnswer(): void {
    if (this.#episode !== null) this.#episode.hasDeviceAnswered = true;
  }

  /** Keeps the race delay from running until a fence device has answered. Call in every step. */
  awaitDevice(): void {
    const episode = this.#episode;
    const { runningMs } = this.#clock;
    if (episode === null || !this.isSilent || episode.hasDeviceAnswered) return;
    if (runningMs - episode.sinceMs > DEVICE_WAIT_MS) return;
    episode.delayFromMs = Math.max(episode.delayFromMs, runningMs);
  }

  /** Ends the wait, because the fence device reports that the peer is off. */
  end(episode: number, why: string): void {
    if (this.#episode?.id === episode) this.#episode.endedBy ??= why;
  }

  /** Ends the wait if the peer is silent. */
  endSilence(why: string): void {
    if (this.isSilent) this.end(this.#episode!.id, why);
  }

  /**
   * Starts the race delay again after a failed fencing. The peer's fencing may have failed too, so
   * the next attempts race like the first ones.
   */
  restartDelay(pauseMs: number): void {
    if (this.#episode === null) return;
    this.#episode.delayFromMs = this.#clock.runningMs + pauseMs;
    this.#episode.endedBy = null;
  }

  /** Describes the peer's failure, for the event that reports the loss. */
  get reason(): string {
    const { cause, sinceMs, endedBy } = this.#episode!;
    const { node } = this.#context.config;
    const duration = secondsText(this.#clock.runningMs - sinceMs);
    const what =
      cause === "leaderless"
        ? `no leader could be elected with it for ${duration}`
        : `no heartbeat reached ${node} for ${duration}`;
    return endedBy === null ? what : `${what}; ${endedBy}`;
  }

  #allowanceMs(cause: Cause): number {
    const { config, allowances } = this.#context;
    const { toleranceMs } = allowances;
    // The measured silence can begin one heartbeat interval before a pause, and end one after it
    const pauseMs = toleranceMs === 0 ? 0 : toleranceMs + 2 * (config.beatIntervalMs ?? 100);
    if (cause === "silent") return pauseMs;
    return Math.max(pauseMs, cause === "unseen" ? config.initialDeadTimeMs : DISK_ALLOWANCE_MS);
  }
}

function causeOf(peer: PeerReport | undefined, hasLeader: boolean): Cause | null {
  if (peer === undefined) return null;
  if (peer.state === "suspected") return "silent";
  if (hasLeader) return null;
  return peer.state === "pending" ? "unseen" : "leaderless";
}
