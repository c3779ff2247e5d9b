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

interface Episode {
  readonly id: number;
  readonly cause: Cause;
  /** On the `RunningClock`, like the other times. */
  readonly sinceMs: number;
  /** The earliest time from which the race delay counts. Failures move it. */
  delayFromMs: number;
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

  /** The number of the current wait. Call only while `isOpen`. */
  get episode(): number {
    return this.#episode!.id;
  }

  /** True if the wait was ended early, so that there is no race. */
  get isEnded(): boolean {
    return this.#episode !== null && this.#episode.endedBy !== null;
  }

  /** True if only the race delay, or a pause after a failure, is left. Call only while `isOpen`. */
  get isPeerOverdue(): boolean {
    const { cause, sinceMs } = this.#episode!;
    return this.#clock.runningMs >= sinceMs + this.#allowanceMs(cause);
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
    this.#episode = cause === null ? null : { ...start, cause, endedBy: null };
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

  /** Keeps the race delay from running. Call in every step in which no fence device answers. */
  holdDelay(): void {
    const episode = this.#episode!;
    episode.delayFromMs = Math.max(episode.delayFromMs, this.#clock.runningMs);
  }

  /** Ends the wait for a silent peer, because the fence device reports that the peer is off. */
  end(episode: number, why: string): void {
    if (this.isSilent && this.#episode?.id === episode) this.#episode.endedBy ??= why;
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
