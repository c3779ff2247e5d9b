/**
 * Lets one of two voters continue alone: waits for the unresponsive peer, fences it, and becomes
 * the sole voter. Source: docs/adr/0029-two-nodes.md, rules 1 to 5.
 */
import {
  type Authority,
  type BootId,
  LOWEST_LEVEL,
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  type Time,
} from "@quorate/core";
import type { FenceLevel, FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { LogPosition } from "@quorate/raft";
import { type Command, hasFenceIntent } from "@quorate/replica";
import { membersOf } from "../consensus/member-identity.ts";
import type { Blackout, TargetStatus } from "../dc/fencing/fence-operation.ts";
import { hasOtherMachine, withoutDevicesByName } from "../dc/fencing/other-machine.ts";
import { LastHeartbeats } from "../dc/fencing/watchdog-countdown.ts";
import type { DecisionInBrief } from "../io/effects.ts";
import { secondsText } from "../liveness/format-seconds.ts";
import type { Suspect } from "../liveness/liveness.ts";
import { doubtAboutBoot } from "../node-state/new-boot.ts";
import { isCaughtUpMember } from "../node-state/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { DeviceWatch } from "./device-watch.ts";
import type { DistrustedDevices } from "./distrusted-devices.ts";
import { RETRY_PAUSES_MS } from "./fence-race.ts";
import { FencingOrder } from "./fencing-order.ts";
import { LogEnd } from "./log-end.ts";
import { type FenceEnded, PeerFencing, peerFencePlan } from "./peer-fencing.ts";
import { type Possibilities, PossibleRaces } from "./possible-races.ts";
import { RaceDelay } from "./race-delay.ts";
import { type Contest, mustYield, secondRound, turnDelayMs } from "./race-turn.ts";
import { type Loss, peerFailoverEntries } from "./peer-failover-entries.ts";
import { UnreportedFailures } from "./unreported-failures.ts";

/** After a successful fencing, heartbeats of the fenced boot must stop within this time. */
const LAST_HEARTBEAT_MS = 3_000;

/** In the phases `fencing` and `fenced`, this node ignores the peer's policy-engine. */
type Phase =
  | { readonly kind: "idle" }
  | {
      readonly kind: "fencing";
      readonly loss: Loss;
      readonly fencing: PeerFencing;
      /** The peer's boot according to its heartbeats when the fencing began. */
      readonly heardBootId: BootId | null;
      succeededAtMs: MonotonicMs | null;
    }
  | { readonly kind: "fenced"; readonly loss: Loss; readonly proof: readonly Command[] };

/** How the peer would be fenced, according to the log from `fromIndex` to `position`. */
interface Tactics extends Possibilities {
  readonly applied: LogIndex;
  readonly fromIndex: LogIndex;
  readonly position: LogPosition;
  readonly plan: readonly FenceLevel[];
  /** False if the plan lacks the devices that may switch another machine of the peer's name. */
  readonly isByName: boolean;
  /** True if a DC has already decided to fence the peer, and the peer cannot race. */
  readonly hasIntent: boolean;
}

/** The state of the wait for the peer while no DC can act on the peer's liveness record. */
interface Wait {
  record: Suspect;
  readonly delay: RaceDelay;
  /** When the record's deadline passed, and how long the peer had been silent by then. */
  overdue: Pick<Loss, "atMs" | "silentMs"> | null;
  /** True if this node had no carrier while the peer was silent. Final once `overdue` is set. */
  hasLostCarrier: boolean;
  /**
   * The earliest time that membership has given for the silent peer's last heartbeat, or infinity.
   * The record omits the silence before this process began, and during its pauses.
   */
  heardAtMs: MonotonicMs;
}

export interface PeerFailoverProgress {
  readonly isFencing: boolean;
  /** The wait for the peer, or null if this node is not going to fence it. */
  readonly suspect: Suspect | null;
  /** Why the peer, which is overdue, could not be fenced so far. */
  readonly failure: string | null;
  /** True if this node lets its peer fence first, because it had no carrier to its clients. */
  readonly yieldsForCarrier: boolean;
}

export class PeerFailover {
  readonly failures: UnreportedFailures;
  readonly #context: TwoNodeContext;
  readonly #logEnd: LogEnd;
  readonly #races: PossibleRaces;
  readonly #order: FencingOrder;
  readonly #devices: DeviceWatch;
  readonly #distrusted: DistrustedDevices;
  readonly #heartbeats = new LastHeartbeats();
  #wait: Wait | null = null;
  #phase: Phase = { kind: "idle" };
  #tactics: Tactics | null = null;
  #suspect: Suspect | null = null;
  #failure: { readonly count: number; readonly detail: string } | null = null;
  /** Why no fence device answers, once that alone keeps this node from fencing. */
  #outage: string | null = null;
  #yieldsForCarrier = false;

  constructor(context: TwoNodeContext, distrusted: DistrustedDevices) {
    this.#context = context;
    this.failures = new UnreportedFailures(context);
    this.#logEnd = new LogEnd(context);
    this.#races = new PossibleRaces(context);
    this.#order = new FencingOrder(context);
    this.#devices = new DeviceWatch(`${context.config.session}/peer`);
    this.#distrusted = distrusted;
  }

  /**
   * True from the first fence command until the fencing fails or this node is the sole voter. The
   * log must not change meanwhile, and the peer must get no watchdog lease.
   */
  get ignoresPeer(): boolean {
    return this.#phase.kind !== "idle";
  }

  get progress(): PeerFailoverProgress {
    const failure = this.#outage ?? this.#failure?.detail ?? null;
    const yieldsForCarrier = this.#yieldsForCarrier;
    return { isFencing: this.ignoresPeer, suspect: this.#suspect, failure, yieldsForCarrier };
  }

  /** The peer until this node tries to fence it, or null while a DC is in charge of the peer. */
  get suspects(): readonly Suspect[] | null {
    if (this.#wait === null) return null;
    const { isFencing, suspect, failure } = this.progress;
    return suspect?.isUnresponsive === true && !isFencing && failure === null ? [suspect] : [];
  }

  /** True if this node may continue alone once its peer is off (rules 1 and 2). */
  isEligible(): boolean {
    const { observations, replica } = this.#context;
    const { report, raft } = observations;
    if (report === null || raft.hasStaleStore) return false;
    return isCaughtUpMember(replica, report) && isCaughtUpMember(this.#logEnd.state, report);
  }

  /** Like `isEligible`, but false until the cluster is migrated: the node then only waits. */
  mayAct(): boolean {
    return this.#context.replica.featureLevel >= LOWEST_LEVEL && this.isEligible();
  }

  /** True if this node is eligible, has a device for the peer, and the scheduler does not object. */
  canFence(peer: NodeName): boolean {
    return this.#hasMeans(peer) && !this.#order.isDeclined;
  }

  onReport(report: MembershipReport, nowMs: MonotonicMs): void {
    this.#heartbeats.onReport(report, nowMs);
  }

  onFenceReply(reply: FenceReply, time: Time): void {
    const phase = this.#phase;
    if (phase.kind === "fencing") phase.fencing.onReply(reply, this.#statusOf(phase, time), time);
    const off = this.#devices.onReply(reply, time.nowMs);
    const { node, episode } = this.#wait?.record ?? {};
    if (off !== null && off.episode === episode)
      this.#context.liveness.setEvidence(node!, `powered off according to ${off.devices}`);
  }

  /** `decision` is null if the scheduler failed. */
  onScheduled(token: number, decision: DecisionInBrief | null, time: Time): void {
    if (this.#wait !== null) this.#order.onDecision(token, this.#wait.record.node, decision, time);
  }

  /** Takes an administrator's word that the peer is off. Returns false if that is not enough. */
  confirm(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): boolean {
    if (!this.mayAct()) return false;
    const reason = `powered off according to ${command.by}`;
    const loss = { ...this.#lossOf(command.target, time), reason };
    if (this.#phase.kind === "fencing") this.#phase.fencing.cancel();
    if (this.#phase.kind !== "fenced") this.#phase = { kind: "fenced", loss, proof: [command] };
    return true;
  }

  /**
   * Call in every step, after all inputs. `peer` is the other voter, or null if this node is not
   * one of two voters.
   */
  advance(peer: NodeName | null, time: Time): void {
    this.#followRecord(peer, time);
    if (peer === null) this.#phase = { kind: "idle" };
    if (this.#phase.kind === "idle") this.#awaitPeer(peer, time);
    if (this.#phase.kind === "fencing") this.#awaitResult(this.#phase, time);
    if (this.#phase.kind === "fenced") this.#shrink(this.#phase, time);
  }

  /** With a leader and heartbeats, an unresponsive executor is the DC's business. */
  #followRecord(peer: NodeName | null, { wallMs }: Time): void {
    const { liveness, observations, consensus, replica } = this.#context;
    const { leader, term } = observations.raft;
    // A link that drops large packets lets elections succeed, but no leader can commit
    const hasLeader = leader !== null && consensus.termAt(replica.applied) === term;
    liveness.setPair(peer, hasLeader);
    const record = peer === null ? null : liveness.of(peer);
    if (record === null || (hasLeader && record.symptom !== "silent")) {
      this.#wait = null;
      return;
    }
    if (this.#wait?.record.episode !== record.episode) {
      const unseen = { overdue: null, hasLostCarrier: false, heardAtMs: Infinity };
      this.#wait = { record, delay: new RaceDelay(), ...unseen };
      this.#wait.delay.postponeRace(liveness.nowMs);
    }
    const wait = this.#wait;
    wait.record = record;
    const silentMs = record.symptom === "silent" ? record.silentMs : null;
    wait.heardAtMs =
      silentMs === null ? Infinity : Math.min(wait.heardAtMs, this.#lastHeartbeatMs(record.node));
    if (silentMs !== null && wait.overdue === null)
      wait.hasLostCarrier ||= observations.carrier.hasLostCarrier;
    if (record.leftMs === 0) wait.overdue ??= { atMs: wallMs, silentMs };
  }

  #awaitPeer(peer: NodeName | null, time: Time): void {
    const wait = this.#wait;
    if (peer === null || wait === null) {
      this.#failure = null;
      this.#tactics = null;
      this.#logEnd.forget();
      this.#races.forget();
      this.#order.forget();
      this.#devices.forgetFailures();
    } else if (this.#hasMeans(peer)) {
      // Every election opens a record, and needs no decision
      if (wait.record.isUnresponsive) this.#order.request(peer, this.#logEnd.state, time);
      if (this.canFence(peer)) return this.#countDown(wait, time);
      wait.delay.postponeRace(this.#context.liveness.nowMs);
    }
    this.#context.liveness.setPeerAllowances(null);
    this.#suspect = null;
    this.#outage = null;
    this.#yieldsForCarrier = false;
    this.#devices.stop();
  }

  #hasMeans(peer: NodeName): boolean {
    return this.mayAct() && this.#tacticsFor(peer).plan.length > 0;
  }

  #countDown(wait: Wait, time: Time): void {
    const { delay, hasLostCarrier } = wait;
    const peer = wait.record.node;
    const { nowMs } = time;
    const { config, liveness, out } = this.#context;
    const devices = this.#devices;
    const { plan, races, allowances, hasIntent } = this.#tacticsFor(peer);
    const { deadTimeMs } = config;
    const hasOneDeadline = allowances.length <= 1;
    const missedMs = Math.max(0, nowMs - wait.heardAtMs - wait.record.silentMs);
    const contest: Contest = { races, hasOneDeadline, missedMs, hasLostCarrier, deadTimeMs };
    liveness.setPeerAllowances({ allowances, takes: mustYield(contest) ? "latest" : "earliest" });
    const heldMs = liveness.drillTimer.leftMs(this.#logEnd.state.drills.current, peer, nowMs);
    if (heldMs > 0) {
      this.#suspect = { ...liveness.of(peer)!, leftMs: heldMs };
      return delay.postponeRace(liveness.nowMs);
    }
    if (hasIntent && this.#failure === null) liveness.setEvidence(peer, "it was being fenced");
    const record = liveness.of(peer)!;
    devices.follow(record, plan, this.#logEnd.state);
    const yields = mustYield(contest) && record.endedBy === null;
    const hasStalled = devices.takeStall();
    if (yields && (hasStalled || !devices.isAnswering)) delay.postpone(liveness.nowMs);
    const delayMs = turnDelayMs(contest, devices.setback, {
      isOrderly: record.symptom === "silent" && record.hold === null && this.#failure === null,
      deadTimeMs,
      queryMs: devices.slowestRoundMs,
    });
    const turn = { delayMs, secondRound: secondRound(contest) };
    const leftMs = delay.leftMs(record, turn, liveness.nowMs);
    // The peer does not allow for the time that a late node could spend on a dead device
    const isLate = hasLostCarrier && turn.secondRound !== null && record.endedBy === null;
    this.#noteCarrier(peer, isLate);
    const suspect = { ...record, leftMs };
    const isRacing = yields && record.leftMs === 0;
    this.#suspect = suspect;
    this.#noteOutage(peer, isRacing ? devices.failure : null);
    const isDue = leftMs === 0 && (!yields || devices.isCurrent(nowMs));
    if (isDue && liveness.isCondemned(peer) && this.#order.isOrderedFor(this.#logEnd.state.cib)) {
      const levels = mustYield(contest) || isLate ? devices.usableLevels : plan;
      const blackout = yields ? delay.blackout(turn, liveness.nowMs, nowMs) : null;
      return this.#fence(suspect, levels, blackout, time);
    }
    if (record.symptom !== "silent" && !isRacing) return;
    const replica = this.#logEnd.state;
    const round = { suspect, yields, isLate, replica, authority: this.#authority };
    const request = devices.nextQuery(round, nowMs);
    if (request !== null) out.effect({ kind: "fenceRequest", gateway: config.node, request });
  }

  #noteCarrier(peer: NodeName, yields: boolean): void {
    const message = "this node has no carrier to its clients; letting the peer fence first";
    if (yields && !this.#yieldsForCarrier) this.#context.out.log("warn", message, { node: peer });
    this.#yieldsForCarrier = yields;
  }

  #noteOutage(peer: NodeName, detail: string | null): void {
    const outage = detail === null ? null : `no fence device answers (${detail})`;
    if (outage !== null && this.#outage === null) this.#logFailure(peer, outage);
    this.#outage = outage;
  }

  #fence(
    suspect: Suspect,
    plan: readonly FenceLevel[],
    blackout: Blackout | null,
    time: Time,
  ): void {
    const { config, out } = this.#context;
    const { node, session } = config;
    // Raft has yet to process the peer's latest entries, which may make this node ineligible
    if (out.hasRaftMessages) return;
    const target = suspect.node;
    const reason = describeLoss(suspect, node);
    const loss = { ...this.#lossOf(target, time), reason };
    // The gateway answers a known id from its ledger. A counter would restart with this object
    const fenceId = `takeover.${session}.${Math.round(time.nowMs)}.${target}`;
    const isReportedOn = suspect.endedBy === null && this.#devices.reportsOn(time.nowMs);
    const hasPower = suspect.symptom !== "silent" || isReportedOn;
    this.#devices.stop();
    out.log("warn", "fencing the peer in order to continue alone", { node: target, reason });
    // An entry appended from now on could reach the peer's next boot without the peer failover
    out.raft({ kind: "stepDown" });
    const known = { replica: this.#logEnd.state, heartbeats: this.#heartbeats, hasPower, blackout };
    const options = { node, target, fenceId, reason, plan, authority: this.#authority, out };
    const fencing = new PeerFencing({ ...options, ...known }, time);
    const heardBootId = this.#seen(target)?.bootId ?? null;
    this.#phase = { kind: "fencing", loss, fencing, heardBootId, succeededAtMs: null };
  }

  #awaitResult(phase: Extract<Phase, { kind: "fencing" }>, time: Time): void {
    const { loss, fencing } = phase;
    fencing.tick(this.#statusOf(phase, time), time);
    const { started, ended } = fencing;
    if (ended === null) return this.#endSbdWaitIfRebooted(phase, time);
    if (ended.outcome !== "succeeded") {
      if (this.#statusOf(phase, time) === "sameBoot") {
        const last = { ...started, startedAtMs: started.atMs, detail: ended.detail };
        this.failures.set({ ...last, count: (this.#failure?.count ?? 0) + 1 });
        return this.#fail(loss.peer, ended.detail);
      }
      this.#context.out.log("info", "the peer has rebooted: fencing ends", { node: loss.peer });
      return this.#backOff(ended.detail);
    }
    if (!this.#isHeard(started)) {
      this.#phase = { kind: "fenced", loss, proof: [started, this.#withFailures(ended)] };
      return;
    }
    phase.succeededAtMs ??= time.nowMs;
    if (time.nowMs - phase.succeededAtMs < LAST_HEARTBEAT_MS) return;
    this.#distrusted.add(started.bootId, ended.device?.split(",") ?? []);
    this.#tactics = null;
    const device = ended.device ?? "the fence device";
    this.#fail(
      loss.peer,
      `${device} reports that ${loss.peer} is off, but it still sends heartbeats`,
    );
  }

  /**
   * An SBD wait can outlast the peer's reboot, which proves as much as the wait. This node must not
   * rely on an election instead, because the fault may have survived the reboot.
   */
  #endSbdWaitIfRebooted(phase: Extract<Phase, { kind: "fencing" }>, time: Time): void {
    const { loss, fencing } = phase;
    if (!fencing.awaitsOnlySbd || this.#statusOf(phase, time) === "sameBoot") return;
    // The gateway would otherwise stay busy with the old boot, and delay a fencing of the new one
    fencing.cancel();
    const { started } = fencing;
    const head = { kind: "fenceEnded", atMs: time.wallMs, fenceId: started.fenceId } as const;
    const detail = `${loss.peer} has rebooted during the wait for SBD`;
    const ended = { ...head, outcome: "succeeded", device: "its new boot id", detail } as const;
    this.#phase = { kind: "fenced", loss, proof: [started, ended] };
  }

  /** Even a peer without resources needs its known store, because it could take over. */
  #statusOf(
    { fencing, heardBootId }: Extract<Phase, { kind: "fencing" }>,
    { nowMs }: Time,
  ): TargetStatus {
    const { target, bootId } = fencing.started;
    const seen = this.#seen(target);
    const isNew = seen?.state === "alive" && ![bootId, heardBootId].includes(seen.bootId);
    if (!isNew || this.#context.stores.of(target, nowMs) !== "known") return "sameBoot";
    return doubtAboutBoot(this.#logEnd.state, seen, "known") === null ? "rebooted" : "sameBoot";
  }

  #seen(peer: NodeName): PeerReport | undefined {
    return this.#context.observations.report?.peers.find(({ node }) => node === peer);
  }

  /** Returns minus infinity if membership has restarted since, and so cannot know. */
  #lastHeartbeatMs(peer: NodeName): MonotonicMs {
    const silencesMs = this.#seen(peer)?.links.map(({ silentMs }) => silentMs ?? Infinity) ?? [];
    return this.#context.liveness.clock.reportedAtMs - Math.min(...silencesMs);
  }

  /** True if heartbeats still arrive from the boot that was fenced. */
  #isHeard({ target, bootId }: Pick<PeerFencing["started"], "target" | "bootId">): boolean {
    const seen = this.#seen(target);
    return seen?.bootId === bootId && (seen.state === "alive" || seen.state === "leaving");
  }

  #withFailures(ended: FenceEnded): FenceEnded {
    if (this.#failure === null) return ended;
    const { count, detail } = this.#failure;
    return { ...ended, detail: `${ended.detail} (attempt ${count + 1}; before: ${detail})` };
  }

  #fail(peer: NodeName, detail: string): void {
    this.#backOff(detail);
    this.#logFailure(peer, detail);
  }

  #backOff(detail: string): void {
    const count = this.#failure?.count ?? 0;
    this.#failure = { count: count + 1, detail };
    this.#phase = { kind: "idle" };
    if (this.#wait === null) return;
    // The peer's fencing may have failed too, so the next attempts race like the first ones
    const { liveness } = this.#context;
    const pauseMs = RETRY_PAUSES_MS[Math.min(count, RETRY_PAUSES_MS.length - 1)]!;
    this.#wait.delay.postpone(liveness.nowMs + pauseMs);
    liveness.setEvidence(this.#wait.record.node, null);
  }

  #logFailure(peer: NodeName, detail: string): void {
    const message = `cannot fence the peer. Power it off, then run: quorate fence confirm ${peer}`;
    this.#context.out.log("error", message, { node: peer, why: detail });
  }

  /** Raft ignores the peer failover if the log changes first. The next step then tries again. */
  #shrink({ loss, proof }: Extract<Phase, { kind: "fenced" }>, time: Time): void {
    const { codec, consensus, store, out } = this.#context;
    if (!this.isEligible()) {
      this.#phase = { kind: "idle" };
      return;
    }
    const record = { ...loss, members: membersOf(store.identity)!, proof };
    const entries = peerFailoverEntries(this.#logEnd.state, record, time.wallMs);
    const data = entries.map((command) => codec.encode(command));
    consensus.proposeAgain(false);
    out.raft({ kind: "becomeSoleVoter", after: this.#logEnd.position, data });
  }

  #lossOf(peer: NodeName, { wallMs: atMs }: Time): Omit<Loss, "reason"> {
    const { node, bootId } = this.#context.observations.report!;
    const { record, overdue = null } = this.#wait ?? {};
    const silentMs = record?.symptom === "silent" ? record.silentMs : null;
    const kernelLog = record?.kernelLog;
    return { self: { node, bootId }, peer, kernelLog, ...(overdue ?? { atMs, silentMs }) };
  }

  /** No DC has had a newer authority, because every committed view is in this node's log. */
  get #authority(): Authority {
    return { term: this.#context.observations.raft.term, view: this.#logEnd.state.view.id };
  }

  #tacticsFor(peer: NodeName): Tactics {
    const { state, position } = this.#logEnd;
    const known = this.#tactics;
    const { fromIndex } = this.#races;
    const { applied } = this.#context.replica;
    const isSameEnd =
      known?.position.index === position.index && known.position.term === position.term;
    const boot = { node: peer, bootId: state.nodes.get(peer)?.bootId ?? "" };
    // Without a quorum, the log could not record that a device may have switched the other machine
    const isByName = !hasOtherMachine({ replica: state, heartbeats: this.#heartbeats }, peer);
    const isCurrent = isSameEnd && known.fromIndex === fromIndex && known.applied === applied;
    if (isCurrent && known.isByName === isByName) return known;
    const { races, allowances } = this.#races.against(peer);
    const hasIntent = races.length === 0 && hasFenceIntent(state, boot);
    const trusted = peerFencePlan(state, peer, this.#distrusted.of(boot.bootId));
    const plan = isByName ? trusted : withoutDevicesByName(trusted);
    this.#tactics = { applied, fromIndex, position, plan, isByName, races, allowances, hasIntent };
    return this.#tactics;
  }
}

function describeLoss({ symptom, silentMs, endedBy }: Suspect, self: NodeName): string {
  const duration = secondsText(silentMs);
  if (symptom !== "silent") return `nothing could be committed with it for ${duration}`;
  return `no heartbeat reached ${self} for ${duration}${endedBy === null ? "" : `; ${endedBy}`}`;
}
