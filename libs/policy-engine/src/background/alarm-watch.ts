/**
 * Answers the polls of this node's notifier: decides when the node has been unable to write to the
 * log for long enough to raise direct alarms, and notices when the polls stop. Source: ADR 0035.
 */
import { clusterValue } from "@quorate/cib";
import { type AlarmStatus, type MonotonicMs, type NodeName, STABLE_UPTIME_MS } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { type Finding, type ProgressQuery, finding } from "@quorate/health";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import { type Outage, directAlarms } from "../problems/direct-alarms.ts";
import type { DiskStall } from "../problems/disk-stalls.ts";
import { ownProblems } from "../problems/store-problems-in-attributes.ts";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { isClusterStopped } from "../node-state/stopped-cluster.ts";
import { RECIPIENTS_PROBLEM } from "./recipient-coverage.ts";
import type { TaskContext } from "./task-context.ts";

/** This node's observations that are not in the log. */
export interface AlarmPorts {
  readonly twoNodes: () => Outage["twoNodes"];
  /** The time left of the node's announced pause, or 0. */
  readonly pauseLeftMs: (node: NodeName) => number;
  /** The last result of each resource on this node. */
  readonly results: () => Iterable<OperationResult>;
  /** The last failure of a resource on this node, even if it has been restarted since. */
  readonly lastFailure: () => OperationResult | null;
  readonly progress: ProgressQuery;
  /** Unlike the report that the engine has processed, this one does not wait for the disk. */
  readonly latestReport: () => MembershipReport | null;
  /** The reachable nodes that have an empty store. */
  readonly storeless: () => readonly NodeName[];
  /** True if this store belongs to no cluster. The DC reports such a node if it is a member. */
  readonly isOutside: () => boolean;
  /** False for a leader that is elected but cannot replicate, as when large packets are lost. */
  readonly isTermCommitted: () => boolean;
  readonly stalls: () => readonly DiskStall[];
}

type Ports = AlarmPorts & { readonly deliverers: () => AlarmStatus["deliverers"] };

const NOTIFIER_PROBLEM = "notifier";
const ALL_FAULTS: readonly string[] = [NOTIFIER_PROBLEM, RECIPIENTS_PROBLEM];
/** Added to `pause-tolerance`, because quorum returns a round trip after a pause has ended. */
const MARGIN_MS = 1_000;
const NO_QUORUM_MS_MIN = 1_000;
/** Covers a restart of a policy-engine or a nats-server, and the election that follows. */
const NO_DC_MS_MIN = 15_000;
/** Added to `pause-tolerance` for the election that follows a pause. */
const ELECTION_MS = 5_000;
/** Nodes that are started or shut down together may finish this far apart. */
const BOOT_MS = 60_000;
/** Covers a restart of the notifier, and the time until it counts as stable. */
const NOTIFIER_SILENCE_MS = 20_000;
/** The membership service reports every second, even in idle mode. */
const REPORT_AGE_MS_MAX = 8_000;
/** An alarm is resolved only once the node has been able to commit for this long. */
const SETTLE_MS = 15_000;
/** A longer gap between two updates means that this process was paused. It is not counted. */
const GAP_MS_MAX = 1_200;

export class AlarmWatch {
  readonly #context: TaskContext;
  readonly #ports: Ports;
  readonly #startedAtMs: MonotonicMs;
  #updatedAtMs: MonotonicMs;
  #hadQuorum = false;
  /** How long the node has been unable to commit, or null if it can. */
  #outageMs: number | null = null;
  /** How long the node has had no quorum, or null if it has. */
  #noQuorumMs: number | null = null;
  /** How long the node has had quorum but could not commit, since its last lasting recovery. */
  #noDcMs = 0;
  #recoveredMs = 0;
  /** Set once an alarm is due, until the outage ends. */
  #isAlarmed = false;
  /** How much longer the node must be able to commit before the last alarm is resolved. */
  #settleLeftMs = 0;
  #notifierSilentMs = 0;
  #report: MembershipReport | null = null;
  /** How long no stable membership service has reported. */
  #reportAgeMs = 0;
  #membershipUptimeMs = 0;
  /** The results from before the outage. Ordinary events report those. */
  #earlierResults: ReadonlySet<OperationResult> = new Set();
  /** The last failure, and how long the node has been able to commit since. */
  #failure: { readonly result: OperationResult | null; handledMs: number } = {
    result: null,
    handledMs: 0,
  };

  constructor(context: TaskContext, ports: Ports) {
    this.#context = context;
    this.#ports = ports;
    this.#startedAtMs = context.timers.nowMs();
    this.#updatedAtMs = this.#startedAtMs;
  }

  /** Reports a notifier that is dead, hung or in a crash loop. */
  get findings(): readonly Finding[] {
    if (this.#notifierSilentMs < NOTIFIER_SILENCE_MS) return [];
    return [finding(NOTIFIER_PROBLEM, { node: this.#context.node })];
  }

  tick(): void {
    const { timers, engine } = this.#context;
    const nowMs = timers.nowMs();
    const elapsedMs = Math.min(nowMs - this.#updatedAtMs, GAP_MS_MAX);
    this.#updatedAtMs = nowMs;
    this.#notifierSilentMs += elapsedMs;
    this.#followMembership(elapsedMs);
    // The wait for the other nodes to boot does not count against the first election
    if (!this.#hadQuorum && engine.connectedQuorum)
      [this.#hadQuorum, this.#outageMs] = [true, null];
    this.#recoveredMs = this.#canCommit() ? this.#recoveredMs + elapsedMs : 0;
    if (this.#recoveredMs >= STABLE_UPTIME_MS) this.#noDcMs = 0;
    const result = this.#ports.lastFailure();
    if (result !== this.#failure.result) this.#failure = { result, handledMs: 0 };
    if (this.#canCommit()) {
      this.#failure.handledMs += elapsedMs;
      this.#settleLeftMs = Math.max(this.#settleLeftMs - elapsedMs, 0);
      [this.#outageMs, this.#noQuorumMs, this.#isAlarmed] = [null, null, false];
      this.#earlierResults = new Set(this.#ports.results());
      return;
    }
    // The fault began at some time since the last update, so only the time from now on is certain
    const extended = (ms: number | null): number => (ms === null ? 0 : ms + elapsedMs);
    if (engine.connectedQuorum && this.#outageMs !== null) this.#noDcMs += elapsedMs;
    this.#outageMs = extended(this.#outageMs);
    this.#noQuorumMs = engine.connectedQuorum ? null : extended(this.#noQuorumMs);
    const isPaused = this.#isPaused();
    // A pause explains why the node cannot commit, but nobody has planned a failure meanwhile
    if (this.#isInactive() || (isPaused && this.#openFailure === null))
      [this.#outageMs, this.#noDcMs] = [0, 0];
    else this.#isAlarmed ||= isPaused ? this.#outageMs >= MARGIN_MS : this.#isOverdue();
    if (this.#isAlarmed || this.#settleLeftMs > 0) this.#settleLeftMs = SETTLE_MS;
  }

  /** Answers a poll of a notifier that has been running for `notifierUptimeMs`. */
  poll(notifierUptimeMs: number): AlarmStatus {
    this.tick();
    if (notifierUptimeMs >= STABLE_UPTIME_MS) this.#notifierSilentMs = 0;
    const { replica } = this.#context.engine;
    const { adminEpoch, epoch } = replica.cib.version;
    const documents = [...replica.documents.values()].map(({ version }) => version);
    return {
      canCommit: this.#outageMs === null && this.#settleLeftMs === 0,
      alarms: this.#isAlarmed ? directAlarms(this.#outage()) : [],
      substitute: substituteOf(replica),
      deliverers: this.#ports.deliverers(),
      featureLevel: replica.featureLevel,
      toleranceMs: this.#toleranceMs,
      uptimeMs: Math.round(this.#updatedAtMs - this.#startedAtMs),
      settingsVersion: [adminEpoch, epoch, ...documents].join("."),
    };
  }

  get #toleranceMs(): number {
    return Math.max(clusterValue(this.#context.engine.replica.cib, "pause-tolerance"), 0);
  }

  #followMembership(elapsedMs: number): void {
    const [before, report] = [this.#report, this.#ports.latestReport()];
    this.#report = report;
    this.#reportAgeMs += elapsedMs;
    if (report === before) return;
    const isRestarted = report?.session !== before?.session;
    this.#membershipUptimeMs = isRestarted ? 0 : this.#membershipUptimeMs + elapsedMs;
    if (this.#membershipUptimeMs >= STABLE_UPTIME_MS) this.#reportAgeMs = 0;
  }

  get #isMembershipDown(): boolean {
    return this.#reportAgeMs > REPORT_AGE_MS_MAX;
  }

  #canCommit(): boolean {
    const { node, engine } = this.#context;
    const { connectedQuorum, raftStatus, replica } = engine;
    if (!connectedQuorum || raftStatus.leader === null || !this.#ports.isTermCommitted())
      return false;
    if (raftStatus.leader !== replica.view.dc || this.#isMembershipDown) return false;
    return !this.#ports.stalls().some((stall) => stall.node === node);
  }

  #isOverdue(): boolean {
    const exceeds = (ms: number | null, leastMs: number): boolean =>
      ms !== null && ms >= Math.max(this.#toleranceMs, leastMs) + MARGIN_MS;
    const { node, engine } = this.#context;
    const isLeaving = isAskedToLeave(engine.replica.cib, node);
    if (!this.#hadQuorum || isLeaving) return exceeds(this.#outageMs, BOOT_MS);
    const noDcMs = Math.max(this.#toleranceMs + ELECTION_MS, NO_DC_MS_MIN);
    const unableMs = Math.max(this.#outageMs ?? 0, this.#noDcMs);
    return exceeds(this.#noQuorumMs, NO_QUORUM_MS_MIN) || exceeds(unableMs, noDcMs);
  }

  /** True if the node is not in a running cluster. */
  #isInactive(): boolean {
    const { node, engine } = this.#context;
    if (engine.replica.view.id === 0 || this.#ports.isOutside()) return true;
    // A node that was powered on again, and finds too few others, does raise the alarm
    const isStoppedBoot = engine.replica.nodes.get(node)?.bootId === this.#report?.bootId;
    return isClusterStopped(engine.replica) && (this.#hadQuorum || isStoppedBoot);
  }

  /** A failure that no DC has had the time to handle. */
  get #openFailure(): OperationResult | null {
    return this.#failure.handledMs < STABLE_UPTIME_MS ? this.#failure.result : null;
  }

  /** True if announced pauses or a drill explain the outage. */
  #isPaused(): boolean {
    const { node } = this.#context;
    const isPausing = (name: NodeName): boolean => this.#ports.pauseLeftMs(name) > 0;
    const silent = this.#silentPeers();
    return isPausing(node) || (silent.length > 0 && silent.every(isPausing));
  }

  #silentPeers(): readonly NodeName[] {
    const { report, replica } = this.#context.engine;
    const silent = (report?.peers ?? []).filter(({ mutual }) => !mutual).map(({ node }) => node);
    return silent.filter((node) => {
      const condition = replica.nodes.get(node)?.condition;
      return condition !== "left" && condition !== "fenced";
    });
  }

  #outage(): Outage {
    const { node, engine } = this.#context;
    const stalled = this.#ports.stalls().map((stall) => stall.node);
    const withQuorum = stalled.length > 0 ? "disk" : "no-dc";
    const cause = engine.connectedQuorum ? withQuorum : "no-quorum";
    return {
      node,
      cause: this.#isMembershipDown ? "membership" : cause,
      silent: this.#isMembershipDown ? [] : this.#silentPeers(),
      stalled,
      failedInPause: this.#isPaused() ? (this.#openFailure?.operation.resource ?? null) : null,
      twoNodes: this.#ports.twoNodes(),
      results: [...this.#ports.results()].filter((result) => !this.#earlierResults.has(result)),
    };
  }
}

/** Returns the members that report none of the problems. By default, their notifier works. */
export function fitNotifiers(
  replica: Replica,
  faults: readonly string[] = [NOTIFIER_PROBLEM],
): readonly NodeName[] {
  const problems = ownProblems(replica).filter(({ kind }) => faults.includes(kind));
  const members = replica.view.members.map(({ node }) => node);
  return members.filter((name) => !problems.some(({ node }) => node === name));
}

/**
 * Returns the first member that can alert all recipients, or else the first whose notifier works.
 * Returns null if no member would do better than the DC.
 */
function substituteOf(replica: Replica): NodeName | null {
  const { dc } = replica.view;
  for (const faults of [ALL_FAULTS, [NOTIFIER_PROBLEM]]) {
    const fit = fitNotifiers(replica, faults);
    if (dc === null || fit.includes(dc)) return null;
    if (fit[0] !== undefined) return fit[0];
  }
  return null;
}
