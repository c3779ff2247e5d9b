/**
 * The policy-engine's part in idle mode. An engine that has had no work for `IDLE_AFTER_MS` says so
 * to its membership service. Once all engines have, membership reports idle mode and its heartbeats
 * replace Raft's: the leader sends none, and election timers stand still. Raft's safety does not
 * depend on time. Source: docs/adr/0033-idle-mode.md.
 */
import { LOWEST_LEVEL, type LogIndex, type MonotonicMs } from "@quorate/core";
import { isFailure } from "@quorate/executor";
import type { Replica } from "@quorate/replica";
import type { EngineConfig } from "../io/engine-config.ts";
import type { EngineInput } from "../io/engine-io.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { LocalStore } from "./local-store.ts";
import type { RaftDriver } from "./raft-driver.ts";

export interface IdleModeOptions {
  readonly config: Pick<EngineConfig, "idleMode" | "witnesses">;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: RaftDriver;
  readonly observations: Readonly<LocalObservations>;
  /** True if a client request is pending, or the DC is waiting for anything. */
  readonly hasWork: () => boolean;
}

/** Long enough for the DC to ping every executor, and to notice a missing reply. */
const IDLE_AFTER_MS = 2_000;
/** Membership reports at least once a second, unless it hangs. */
const REPORT_VALID_MS = 1_500;

export class IdleMode {
  readonly #options: IdleModeOptions;
  #busyAtMs: MonotonicMs | null = null;
  #applied: LogIndex = 0;
  /** When membership last reported idle mode, or null outside idle mode. */
  #reportedAtMs: MonotonicMs | null = null;
  #quietMs = 0;

  constructor(options: IdleModeOptions) {
    this.#options = options;
  }

  /** How long this engine has had no work. */
  get quietMs(): number {
    return this.#quietMs;
  }

  /** True if this engine allows idle mode. */
  get isIdle(): boolean {
    return this.#quietMs >= IDLE_AFTER_MS;
  }

  /** True if this engine will allow idle mode unless it gets work, such as a linearizable read. */
  get isSettling(): boolean {
    return this.#options.config.idleMode === true && this.#isSettled;
  }

  get isActive(): boolean {
    return this.deadlineMs !== null;
  }

  /** While the engine is in idle mode: when it needs a tick, unless a membership report comes first. */
  get deadlineMs(): MonotonicMs | null {
    return this.isIdle && this.#reportedAtMs !== null ? this.#reportedAtMs + REPORT_VALID_MS : null;
  }

  /** A follower with work still expects no heartbeats before membership has woken the leader. */
  get skipsRaftTicks(): boolean {
    return this.#options.observations.leads ? this.isActive : this.#reportedAtMs !== null;
  }

  onInput(input: EngineInput, nowMs: MonotonicMs): void {
    if (input.kind === "membership" && input.report.isIdle === true) this.#reportedAtMs = nowMs;
    else if (input.kind === "membership" || input.kind === "membershipDown") this.#wake(nowMs);
    else if (isActivity(input)) this.#busyAtMs = nowMs;
  }

  afterStep(nowMs: MonotonicMs): void {
    const { config, replica } = this.#options;
    if (config.idleMode !== true) return;
    if (nowMs - (this.#reportedAtMs ?? nowMs) > REPORT_VALID_MS) this.#wake(nowMs);
    if (this.#busyAtMs === null || replica.applied !== this.#applied || !this.#isSettled)
      this.#busyAtMs = nowMs;
    this.#applied = replica.applied;
    this.#quietMs = nowMs - this.#busyAtMs;
  }

  #wake(nowMs: MonotonicMs): void {
    if (this.#reportedAtMs === null) return;
    this.#reportedAtMs = null;
    this.#busyAtMs = nowMs;
  }

  get #isSettled(): boolean {
    const { config, replica, store, consensus, observations, hasWork } = this.#options;
    const { raft, leads } = observations;
    if (replica.featureLevel < LOWEST_LEVEL || !store.isMember) return false;
    if (raft.leader === null || raft.hasStaleStore) return false;
    if (replica.applied !== consensus.lastIndex || (leads && !consensus.isQuiescent)) return false;
    // Fencing judges a node by the exact time of its last heartbeat, which idle mode does not have
    for (const [node, { condition }] of replica.nodes)
      if (condition !== "member" && config.witnesses?.includes(node) !== true) return false;
    return !hasWork();
  }
}

/** True for an input that needs working paths between the nodes, but may not reach the log. */
function isActivity(input: EngineInput): boolean {
  if (input.kind === "localResult") return isFailure(input.result);
  return input.kind === "request" || input.kind === "read" || input.kind === "executorReport";
}
