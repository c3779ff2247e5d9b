/**
 * One node's failure detector: sends and receives heartbeats, and reports which peers are
 * reachable. Pure. The caller passes in each authenticated heartbeat and a tick at `nextTickMs`,
 * and performs the effects in order. Source: decision "Failure detection".
 *
 * - A heartbeat goes to every peer on every link each `beatIntervalMs` (see choose-heartbeat-links.ts for
 *   the exception), and at once when its content changes. At most `BURST_MAX` extra heartbeats are
 *   sent between two periodic ones, which prevents feedback loops; later changes go out with the
 *   next periodic heartbeat.
 * - In idle mode, each node sends to one peer only (idle-ring.ts). Any irregularity ends the mode.
 * - A peer that is silent on all links for `deadTimeMs` is suspected at the next tick, or later if
 *   this process itself ran late (local-pause-detector.ts).
 * - A membership report is sent on each change and every `REPORT_INTERVAL_MS`. After startup,
 *   reports begin only once peers have had time to connect, because a restart of this process must
 *   not look like the loss of all peers (invariant 8). While no peer is reachable, our own links
 *   may not be open yet, so for the first `CONNECT_MS` we neither suspect members of the view nor
 *   report a loss of quorum.
 */
import { type MonotonicMs, type NodeName, assert } from "@quorate/core";
import { HeartbeatSender } from "./heartbeat-sender.ts";
import { type IdleRing, allowsIdleMode, isFullyConnected } from "./idle-ring.ts";
import { IdleState, type PeerView } from "./idle-state.ts";
import { Isolation } from "./isolation-detector.ts";
import { LocalProgress } from "./local-service-liveness.ts";
import { DAEMON_DOWN_MS_MAX, MISSING_INTERVALS, Peer, RESTART_MS_MAX } from "./peer.ts";
import { hasConnectedQuorum, isMutual, reportPeers } from "./report.ts";
import { SelfHealth } from "./local-pause-detector.ts";
import { UnknownPeers } from "./unknown-peers.ts";
import type {
  Beat,
  LinkName,
  MembershipConfig,
  MembershipEffect,
  MembershipInput,
  MembershipReport,
  MembershipSelf,
} from "./types.ts";

export interface Membership {
  step(input: MembershipInput): readonly MembershipEffect[];
  /** When the next tick is due. An earlier tick is harmless. */
  readonly nextTickMs: MonotonicMs;
  readonly isIdle: boolean;
  /** Gaps in heartbeats before this time are due to idle mode. Infinity while the mode lasts. */
  readonly expectsAllFromMs: MonotonicMs;
  /** Returns the current view as a report with the next sequence number. */
  report(nowMs: MonotonicMs): MembershipReport;
}

const BURST_MAX = 8;
/**
 * Subscribers expect a membership report at least once a second. This interval meets that deadline
 * even if a tick is late.
 */
const REPORT_INTERVAL_MS = 900;
/**
 * Time allowed after startup for the heartbeat links to open. It equals the time for which peers
 * accept proxy heartbeats, which the policy-engine sends while this process is down.
 */
const CONNECT_MS = DAEMON_DOWN_MS_MAX;
/**
 * Every membership report includes the time since each service's last liveness signal. A change in
 * that time triggers an extra report only if the change is at least this large.
 */
const PROGRESS_STEP_MS = 1_000;

/** Every other input ends idle mode. */
const ROUTINE_INPUTS: ReadonlySet<MembershipInput["kind"]> = new Set([
  "tick",
  "beat",
  "progress",
  "kernelLine",
]);

export function createMembership(
  config: MembershipConfig,
  self: MembershipSelf,
  nowMs: MonotonicMs,
): Membership {
  assert(
    config.deadTimeMs >= 3 * config.beatIntervalMs,
    `dead time ${config.deadTimeMs} ms is less than three heartbeat intervals of ${config.beatIntervalMs} ms`,
  );
  return new FailureDetector(config, self, nowMs);
}

class FailureDetector implements Membership {
  readonly #config: MembershipConfig;
  readonly #self: MembershipSelf;
  /** When this process started listening to the current set of peers. */
  #startedAtMs: MonotonicMs;
  /** The peers, sorted by name. */
  #peers: ReadonlyMap<NodeName, Peer> = new Map();
  #voters: readonly NodeName[];
  #isBootstrapped: boolean;
  readonly #unknownPeers: UnknownPeers = new UnknownPeers();
  readonly #sender: HeartbeatSender;
  readonly #tickMs: number;
  readonly #health: SelfHealth;
  readonly #isolation: Isolation;
  readonly #progress: LocalProgress = new LocalProgress();
  #effects: MembershipEffect[] = [];
  #nextBeatMs: MonotonicMs;
  #nextTickMs: MonotonicMs;
  #burst = BURST_MAX;
  #leaving = false;
  #pausing = false;
  #reportSequence = 0;
  #nextReportMs: MonotonicMs;
  #reportDue = false;
  #settled = false;
  /**
   * Members of the current view whose dead-time timers have not started yet. The `seed` input
   * supplies the names.
   */
  #members: readonly NodeName[] = [];
  readonly #idle: IdleState;

  constructor(config: MembershipConfig, self: MembershipSelf, nowMs: MonotonicMs) {
    const { beatIntervalMs, deadTimeMs } = config;
    this.#config = config;
    this.#self = self;
    this.#startedAtMs = nowMs;
    this.#nextBeatMs = nowMs;
    this.#nextTickMs = nowMs;
    this.#nextReportMs = nowMs;
    this.#tickMs = config.tickMs ?? beatIntervalMs / 4;
    this.#health = new SelfHealth({ tickMs: this.#tickMs, beatIntervalMs, deadTimeMs });
    this.#isolation = new Isolation(config, nowMs);
    this.#sender = new HeartbeatSender(config, self);
    this.#idle = new IdleState(config, nowMs);
    this.#voters = config.voters;
    this.#isBootstrapped = config.founded ?? true;
    this.#peers = this.#peersOf([...config.voters, ...(config.learners ?? [])]);
  }

  get nextTickMs(): MonotonicMs {
    return this.#nextTickMs;
  }

  get isIdle(): boolean {
    return this.#idle.ring !== null;
  }

  get expectsAllFromMs(): MonotonicMs {
    return this.#idle.expectsAllFromMs;
  }

  step(input: MembershipInput): readonly MembershipEffect[] {
    // After a pause, buffered input may arrive before the overdue tick, so account for the pause
    // first.
    if (input.kind !== "tick" && this.#health.isBehind(input.nowMs)) this.#onTick(input.nowMs);
    if (!ROUTINE_INPUTS.has(input.kind)) this.#wake(input.nowMs);
    switch (input.kind) {
      case "wake":
        break;
      case "tick":
        this.#onTick(input.nowMs);
        break;
      case "beat":
        this.#onBeat(input.beat, input.link, input.nowMs);
        break;
      case "kernelLine":
        this.#onKernelLine(input);
        break;
      case "progress":
        this.#onProgress(input);
        break;
      case "partEnded":
        this.#progress.ended(input.part);
        break;
      case "seed":
        this.#members = input.members;
        this.#expectMembers(input.nowMs);
        break;
      case "roster":
        this.#onRoster(input);
        break;
      case "links":
        this.#sender.links = input.links;
        for (const peer of this.#peers.values()) peer.useLinks(input.links);
        this.#reportDue = true;
        this.#sendAtOnce(input.nowMs);
        break;
      case "leave":
        this.#leaving = true;
        this.#sendRound(input.nowMs);
        break;
      case "pause":
        this.#pausing = true;
        this.#sendRound(input.nowMs);
        break;
    }
    this.#reportIfDue(input.nowMs);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  report(nowMs: MonotonicMs): MembershipReport {
    const { node } = this.#config;
    this.#reportSequence += 1;
    const { connectedQuorum, peers } = this.#idle.view ?? this.#peerView(nowMs);
    const strangers = this.#unknownPeers.present(nowMs);
    const diskWaitMs = this.#progress.diskWaitMs(nowMs);
    return {
      node,
      ...this.#self,
      sequence: this.#reportSequence,
      connectedQuorum: connectedQuorum && this.#isBootstrapped,
      peers,
      ...(strangers.length === 0 ? {} : { strangers }),
      ...(diskWaitMs === 0 ? {} : { diskWaitMs }),
      ...(this.isIdle ? { isIdle: true } : {}),
    };
  }

  #peerView(nowMs: MonotonicMs): PeerView {
    return reportPeers({
      node: this.#config.node,
      voters: this.#voters,
      peers: [...this.#peers.values()],
      nowMs,
      suspicionsValidFromMs: this.#health.suspicionsValidFromMs,
    });
  }

  /** Builds the peer map, keeping the state of peers that are already known. */
  #peersOf(members: readonly NodeName[]): ReadonlyMap<NodeName, Peer> {
    const { node, beatIntervalMs, deadTimeMs } = this.#config;
    const { links } = this.#sender;
    const self = { node, session: this.#self.session };
    const others = members.filter((member) => member !== node).sort();
    return new Map(
      others.map((peer) => [
        peer,
        this.#peers.get(peer) ?? new Peer({ node: peer, self, links, beatIntervalMs, deadTimeMs }),
      ]),
    );
  }

  /**
   * Applies a new member list. If the list adds a peer, membership reports are suspended until the
   * new peer has had time to connect, as after startup.
   */
  #onRoster({ voters, learners = [], nowMs }: Extract<MembershipInput, { kind: "roster" }>): void {
    const before = this.#peers;
    this.#voters = voters;
    this.#isBootstrapped = true;
    this.#peers = this.#peersOf([...voters, ...learners]);
    this.#reportDue = true;
    if ([...this.#peers.keys()].every((node) => before.has(node))) return;
    this.#settled = false;
    this.#startedAtMs = nowMs;
    this.#sendAtOnce(nowMs);
  }

  #onTick(nowMs: MonotonicMs): void {
    this.#expectMembers(nowMs);
    const pausedMs = this.#health.tick(nowMs, this.#nextTickMs);
    const limitMs = this.#config.deadTimeMs + this.#health.graceMs;
    if (pausedMs > 0) this.#progress.excludePause(pausedMs, nowMs);
    this.#isolation.tick(pausedMs, nowMs);
    if (this.#idle.ring !== null) this.#tickRing(this.#idle.ring, pausedMs, nowMs);
    if (this.isIdle) return;
    let changed = false;
    for (const peer of this.#peers.values()) {
      if (pausedMs > 0) peer.excludePause(pausedMs, nowMs);
      const { suspicion, links } = peer.checkSilence(nowMs, limitMs);
      changed ||= suspicion;
      const known = peer.expireNewBoot(nowMs, limitMs);
      const isLagging = peer.checkLag(this.#config.spareLinks ?? []);
      this.#reportDue ||= suspicion || links || known || isLagging;
    }
    if (!this.#mayIdle(nowMs)) this.#idle.markBusy(nowMs);
    if (this.#idle.areAllReady(this.#peers.values(), nowMs)) return this.#enterIdleMode(nowMs);
    if (nowMs >= this.#nextBeatMs) {
      const { beatIntervalMs } = this.#config;
      this.#nextBeatMs += beatIntervalMs;
      // skip missed rounds
      if (this.#nextBeatMs <= nowMs) this.#nextBeatMs = nowMs + beatIntervalMs;
      this.#burst = BURST_MAX;
      this.#sendRound(nowMs, { isRegular: true });
    } else if (changed) this.#sendAtOnce(nowMs);
    this.#nextTickMs = this.#planTick(nowMs);
  }

  /**
   * A signal counts from when it was written. It waits for at most one interval, unless this
   * process was paused, and such a pause must not count against the service.
   */
  #onProgress(input: Extract<MembershipInput, { kind: "progress" }>): void {
    const { part, diskWaitMs = 0, ageMs = 0, isIdle, nowMs } = input;
    const atMs = nowMs - Math.min(ageMs, this.#config.beatIntervalMs);
    this.#progress.note(part, diskWaitMs, atMs, isIdle);
    if (!this.#progress.isIdle(nowMs)) this.#wake(nowMs);
  }

  #mayIdle(nowMs: MonotonicMs): boolean {
    if (!this.#progress.isIdle(nowMs) || this.#leaving || this.#pausing) return false;
    if (this.#health.graceMs > this.#config.beatIntervalMs) return false;
    if (this.#unknownPeers.present(nowMs).length > 0) return false;
    return isFullyConnected(this.#config, [...this.#peers.values()], nowMs);
  }

  #enterIdleMode(nowMs: MonotonicMs): void {
    const ring = this.#idle.enter([...this.#peers.values()], this.#peerView(nowMs), nowMs);
    this.#sendRound(nowMs);
    this.#reportDue = true;
    this.#nextTickMs = ring.nextTickMs;
  }

  #tickRing(ring: IdleRing, pausedMs: number, nowMs: MonotonicMs): void {
    if (pausedMs > 0) return this.#wake(nowMs);
    if (ring.isInterrupted(nowMs)) return this.#wake(nowMs, { isAlarm: true });
    if (!this.#progress.isIdle(nowMs) || ring.hasBrokenPath(nowMs)) return this.#wake(nowMs);
    const receivers = ring.takeDue(nowMs);
    if (receivers === "all") this.#sendRound(nowMs);
    if (receivers === "successor") this.#effects.push(...this.#sender.toSuccessor(ring.successor));
    this.#nextTickMs = ring.nextTickMs;
  }

  /** Ends idle mode, and makes a heartbeat to all peers due, which ends it for them too. */
  #wake(nowMs: MonotonicMs, { isAlarm } = { isAlarm: false }): void {
    this.#idle.markBusy(nowMs);
    if (!this.isIdle) return;
    this.#idle.leave(nowMs, { isAlarm });
    for (const peer of this.#peers.values()) peer.assumeHeardAt(this.expectsAllFromMs);
    this.#sender.useAllLinksNext();
    this.#nextBeatMs = nowMs;
    this.#nextTickMs = nowMs;
    this.#reportDue = true;
  }

  /**
   * Returns when the next tick is due: normally when the next heartbeat must be sent, but after
   * only `tickMs` while a peer's heartbeat is overdue.
   */
  #planTick(nowMs: MonotonicMs): MonotonicMs {
    const soonMs = nowMs + this.#tickMs;
    if (!this.#settled) return soonMs;
    const watchMs = MISSING_INTERVALS * this.#config.beatIntervalMs;
    let dueMs = this.#nextBeatMs;
    for (const { countsFromMs } of this.#peers.values()) {
      if (countsFromMs !== null) dueMs = Math.min(dueMs, Math.max(countsFromMs + watchMs, soonMs));
    }
    return dueMs;
  }

  #expectMembers(nowMs: MonotonicMs): void {
    if (this.#members.length === 0) return;
    const hearsNobody = [...this.#peers.values()].every((peer) => peer.session === null);
    if (hearsNobody && nowMs - this.#startedAtMs < CONNECT_MS) return;
    for (const member of this.#members) this.#peers.get(member)?.expect(nowMs);
    this.#members = [];
  }

  #onBeat(beat: Beat, link: LinkName, nowMs: MonotonicMs): void {
    if (
      beat.clusterId !== this.#config.clusterId ||
      beat.link !== link ||
      beat.from === this.#config.node
    )
      return;
    const peer = this.#peers.get(beat.from);
    if (this.isIdle && (beat.session !== peer?.session || !allowsIdleMode(beat)))
      this.#wake(nowMs, { isAlarm: beat.mode === "alarm" });
    if (peer === undefined) {
      this.#reportDue ||= this.#unknownPeers.noteSender(beat.from, nowMs);
      return;
    }
    const { heard, echo, latest, latestAtMs, upLinks, mayHaveRestarted } = peer;
    const reception = peer.receive(beat, link, nowMs);
    if (reception === "counted") {
      this.#isolation.onHeard(this.#peers.values(), nowMs);
      this.#refuteCrashes(peer, beat, nowMs);
    }
    if (peer.upLinks !== upLinks) this.#wake(nowMs);
    if (this.#idle.ring !== null) {
      if (reception === "counted") this.#idle.ring.onHeartbeat(peer, nowMs);
      this.#nextTickMs = this.#idle.ring.nextTickMs;
      return;
    }
    if (reception === "learned" || peer.heard !== heard || peer.echo !== echo)
      this.#sendAtOnce(nowMs);
    if (peer.heard !== heard || peer.upLinks !== upLinks) this.#reportDue = true;
    const hasSuspects = (latest?.suspects.length ?? 0) > 0;
    if (hasSuspects && peer.mayHaveRestarted !== mayHaveRestarted) this.#reportDue = true;
    if (peer.latest !== null && peer.latest !== latest && warrantsReport(latest, peer.latest))
      this.#reportDue = true;
    const { suspicionsValidFromMs } = this.#health;
    if (latestAtMs < suspicionsValidFromMs && peer.latestAtMs >= suspicionsValidFromMs)
      this.#reportDue = true;
  }

  /** A crash ends idle mode, because the peer's heartbeats must be able to refute it. */
  #onKernelLine({ from, line, nowMs }: Extract<MembershipInput, { kind: "kernelLine" }>): void {
    const peer = this.#peers.get(from);
    if (peer === undefined) return;
    const wasFatal = peer.crashReport.crash?.isFatal;
    if (!peer.crashReport.onLine(line, nowMs)) return;
    this.#wake(nowMs);
    this.#reportDue ||= peer.suspected && peer.crashReport.crash?.isFatal !== wasFatal;
  }

  /**
   * A peer that this node cannot reach is refuted by the nodes that can. They list it for up to two
   * dead times after its last heartbeat (local-pause-detector.ts).
   */
  #refuteCrashes(sender: Peer, beat: Beat, nowMs: MonotonicMs): void {
    sender.crashReport.onHeartbeat(beat);
    const { deadTimeMs, beatIntervalMs } = this.#config;
    const aliveAtMs = nowMs - 2 * deadTimeMs - beatIntervalMs;
    for (const node of beat.hears) this.#peers.get(node)?.crashReport.refuteBefore(aliveAtMs);
  }

  #sendAtOnce(nowMs: MonotonicMs): void {
    if (this.#burst === 0) return;
    this.#burst -= 1;
    this.#sendRound(nowMs);
  }

  /**
   * In an outage, the peers' dead times expire one by one. A peer that is still listed in `hears`
   * would count our suspicions of the others if the network returned just then, so they are left
   * out. Once `hears` is empty, no peer counts them.
   */
  #suspectsToSend(peers: readonly Peer[], nowMs: MonotonicMs): readonly Peer[] {
    const suspects = peers.filter(
      ({ node, suspected }) => suspected && !this.#isolation.excuses(node),
    );
    if (!peers.some(({ heard }) => heard)) return suspects;
    return suspects.filter((peer) => !this.#isolation.explainsSilence(peer, nowMs));
  }

  #sendRound(nowMs: MonotonicMs, { isRegular } = { isRegular: false }): void {
    const peers = [...this.#peers.values()];
    const suspects = this.#suspectsToSend(peers, nowMs);
    const mode = this.#idle.mode(nowMs);
    const status = {
      progress: this.#progress.at(nowMs),
      state: this.#leaving ? "leaving" : "up",
      ...(this.#pausing ? { pauseMs: RESTART_MS_MAX } : {}),
      ...(mode === undefined ? {} : { mode }),
    } as const;
    this.#effects.push(...this.#sender.toAll({ peers, suspects, status, isRegular, nowMs }));
  }

  /**
   * True once the first membership report may be sent. Any one of these conditions suffices:
   * - Heartbeats work in both directions with all peers.
   * - The dead time has passed and there is quorum.
   * - `CONNECT_MS` has passed.
   */
  #isViewReliable(nowMs: MonotonicMs): boolean {
    const { node, deadTimeMs } = this.#config;
    const listenedMs = nowMs - this.#startedAtMs;
    const peers = [...this.#peers.values()];
    if (peers.every((peer) => isMutual(peer, node))) return true;
    if (listenedMs < deadTimeMs) return false;
    return listenedMs >= CONNECT_MS || hasConnectedQuorum({ node, voters: this.#voters, peers });
  }

  #reportIfDue(nowMs: MonotonicMs): void {
    if (!this.#settled) {
      this.#settled = this.#isViewReliable(nowMs);
      if (!this.#settled) return;
    }
    if (!this.#reportDue && nowMs < this.#nextReportMs) return;
    this.#reportDue = false;
    this.#nextReportMs = nowMs + REPORT_INTERVAL_MS;
    this.#effects.push({ kind: "report", report: this.report(nowMs) });
  }
}

/** True if the new heartbeat differs from the previous one in a way that warrants a report. */
function warrantsReport(before: Beat | null, now: Beat): boolean {
  return (
    before === null ||
    before.session !== now.session ||
    before.bootId !== now.bootId ||
    before.state !== now.state ||
    !sameNames(before.hears, now.hears) ||
    !sameNames(before.suspects, now.suspects) ||
    now.suspects.some((node) => before.suspectedLives[node] !== now.suspectedLives[node]) ||
    coarse(before.progress.policyEngineAgeMs) !== coarse(now.progress.policyEngineAgeMs) ||
    coarse(before.progress.executorAgeMs) !== coarse(now.progress.executorAgeMs) ||
    (before.progress.diskWaitMs === undefined) !== (now.progress.diskWaitMs === undefined)
  );
}

function sameNames(a: readonly NodeName[], b: readonly NodeName[]): boolean {
  return a === b || (a.length === b.length && a.every((name, index) => name === b[index]));
}

function coarse(ageMs: number | null): number | null {
  return ageMs === null ? null : Math.floor(ageMs / PROGRESS_STEP_MS);
}
