/** This node's current, unreplicated observations: Raft status and the latest membership report. */
import type { MonotonicMs } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { RaftStatus } from "@quorate/raft";

export interface CarrierSource {
  /** True while this node has no carrier to its clients. */
  readonly hasLostCarrier: boolean;
}

export class LocalObservations {
  raft: RaftStatus;
  /** The latest membership report, or null before the first. */
  report: MembershipReport | null = null;
  tickedAtMs: MonotonicMs = 0;
  carrier: CarrierSource = { hasLostCarrier: false };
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

  /** Returns the time since the first membership report, or null if there has been none. */
  listenedMs(nowMs: MonotonicMs): number | null {
    return this.#listeningSinceMs === null ? null : nowMs - this.#listeningSinceMs;
  }
}
