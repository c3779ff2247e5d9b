/** What this node knows of the others at this moment, beside the replicated state. */
import type { MonotonicMs } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { RaftStatus } from "@quorate/raft";

export class LocalObservations {
  raft: RaftStatus;
  /** The last one of membership; null: there was none yet. */
  report: MembershipReport | null = null;
  tickedAtMs: MonotonicMs = 0;
  #listeningSinceMs: MonotonicMs | null = null;

  constructor(raft: RaftStatus) {
    this.raft = raft;
  }

  get leads(): boolean {
    return this.raft.role === "leader";
  }

  onReport(report: MembershipReport, nowMs: MonotonicMs): void {
    this.report = report;
    this.#listeningSinceMs ??= nowMs;
  }

  /** How long membership has listened; null: it does not yet. */
  listenedMs(nowMs: MonotonicMs): number | null {
    return this.#listeningSinceMs === null ? null : nowMs - this.#listeningSinceMs;
  }
}
