/**
 * Lets one of two voters continue alone: waits for the unresponsive peer, fences it, and becomes
 * the sole voter. Source: docs/adr/0029-two-nodes.md, rules 1 to 5.
 */
import type { Authority, BootId, MonotonicMs, NodeName, Time } from "@quorate/core";
import type { FenceLevel, FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { LogPosition } from "@quorate/raft";
import { type Command, hasFenceIntent } from "@quorate/replica";
import { membersOf } from "../consensus/member-identity.ts";
import type { TargetStatus } from "../dc/fencing/fence-operation.ts";
import { LastHeartbeats } from "../dc/fencing/watchdog-countdown.ts";
import { StaleReports } from "../dc/view/stale-reports.ts";
import type { Suspect } from "../liveness/pause-allowances.ts";
import { isCaughtUpMember } from "../state-queries/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { DeviceWatch } from "./device-watch.ts";
import type { DistrustedDevices } from "./distrusted-devices.ts";
import { FIRST, RETRY_PAUSES_MS, type RaceRole, raceDelayMs, raceRole } from "./fence-race.ts";
import { LogEnd } from "./log-end.ts";
import { type FenceEnded, PeerFencing, peerFencePlan } from "./peer-fencing.ts";
import { PeerWait } from "./peer-wait.ts";
import { type Loss, takeoverEntries } from "./takeover-entries.ts";

/** The membership service reports every second. An older report shows that it hangs or is down. */
const REPORT_AGE_MS_MAX = 1_500;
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

/** How the peer would be fenced, according to the log up to `position`. */
interface Tactics {
  readonly position: LogPosition;
  readonly plan: readonly FenceLevel[];
  readonly role: RaceRole;
  /** True if a DC has already decided to fence the peer. */
  readonly hasIntent: boolean;
}

export interface TakeoverProgress {
  readonly isFencing: boolean;
  /** The wait for the peer, or null if this node is not going to fence it. */
  readonly suspect: Suspect | null;
  /** Why the peer, which is overdue, could not be fenced so far. */
  readonly failure: string | null;
}

export class Takeover {
  readonly #context: TwoNodeContext;
  readonly #logEnd: LogEnd;
  readonly #wait: PeerWait;
  readonly #devices: DeviceWatch;
  readonly #distrusted: DistrustedDevices;
  readonly #heartbeats = new LastHeartbeats();
  readonly #staleReports = new StaleReports();
  #phase: Phase = { kind: "idle" };
  #tactics: Tactics | null = null;
  #suspect: Suspect | null = null;
  #failure: { readonly count: number; readonly detail: string } | null = null;
  /** Why no fence device answers, once that alone keeps this node from fencing. */
  #outage: string | null = null;

  constructor(context: TwoNodeContext, distrusted: DistrustedDevices) {
    this.#context = context;
    this.#logEnd = new LogEnd(context);
    this.#wait = new PeerWait(context);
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

  get progress(): TakeoverProgress {
    const failure = this.#outage ?? this.#failure?.detail ?? null;
    return { isFencing: this.ignoresPeer, suspect: this.#suspect, failure };
  }

  /** The wait for a silent peer that this node has not yet tried to fence, or null. */
  get awaitedPeer(): Suspect | null {
    const { isFencing, suspect, failure } = this.progress;
    return this.#wait.isSilent && !isFencing && failure === null ? suspect : null;
  }

  /** True if this node may continue alone once its peer is off (rules 1 and 2). */
  isEligible(): boolean {
    const { observations, replica } = this.#context;
    const { report, raft } = observations;
    if (report === null || raft.hasStaleStore) return false;
    return isCaughtUpMember(replica, report) && isCaughtUpMember(this.#logEnd.state, report);
  }

  /** True if this node is eligible, and has a device with which to fence the peer. */
  canFence(peer: NodeName): boolean {
    return this.isEligible() && this.#tacticsFor(peer).plan.length > 0;
  }

  onReport(report: MembershipReport, nowMs: MonotonicMs): void {
    this.#staleReports.step(nowMs);
    this.#staleReports.onReport(nowMs);
    this.#heartbeats.onReport(report, nowMs);
  }

  onFenceReply(reply: FenceReply, time: Time): void {
    const phase = this.#phase;
    if (phase.kind === "fencing") phase.fencing.onReply(reply, this.#statusOf(phase, time), time);
    const off = this.#devices.onReply(reply, time.nowMs);
    if (off !== null) this.#wait.end(off.episode, `powered off according to ${off.devices}`);
  }

  /** Takes an administrator's word that the peer is off. Returns false if that is not enough. */
  confirm(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): boolean {
    if (!this.isEligible()) return false;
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
    this.#staleReports.step(time.nowMs);
    const seen = this.#context.observations.report?.peers.find(({ node }) => node === peer);
    this.#wait.update(seen, time.nowMs);
    if (peer === null) this.#phase = { kind: "idle" };
    if (this.#phase.kind === "idle") this.#awaitPeer(peer, time);
    if (this.#phase.kind === "fencing") this.#awaitResult(this.#phase, time);
    if (this.#phase.kind === "fenced") this.#shrink(this.#phase, time);
  }

  #awaitPeer(peer: NodeName | null, time: Time): void {
    if (peer === null || !this.#wait.isOpen) {
      this.#failure = null;
      this.#logEnd.forget();
      this.#devices.forgetFailures();
    }
    if (peer !== null && this.#wait.isOpen && this.canFence(peer))
      return this.#countDown(peer, time);
    this.#suspect = null;
    this.#outage = null;
    this.#devices.stop();
  }

  #countDown(peer: NodeName, time: Time): void {
    const { nowMs } = time;
    const [wait, devices] = [this.#wait, this.#devices];
    const { plan, role, hasIntent } = this.#tacticsFor(peer);
    if (hasIntent && this.#failure === null) wait.endSilence("it was being fenced");
    devices.follow({ node: peer, episode: wait.episode }, plan, this.#logEnd.state);
    const yields = role.yields && !wait.isEnded;
    const hasStalled = devices.takeStall();
    if (yields && (hasStalled || !devices.isAnswering)) wait.holdDelay();
    const suspect = wait.suspect(peer, raceDelayMs(role, devices.setback), nowMs);
    this.#suspect = suspect;
    this.#noteOutage(peer, yields && wait.isPeerOverdue ? devices.failure : null);
    const isDue = suspect.leftMs === 0 && (!yields || devices.isCurrent(nowMs));
    if (isDue && this.#isReportCurrent(peer, nowMs))
      return this.#fence(suspect, role.yields ? devices.usableLevels : plan, time);
    // Every election opens a wait for a peer that sends heartbeats, and needs no query
    if (!wait.isSilent && !(yields && wait.isPeerOverdue)) return;
    const round = { suspect, yields, replica: this.#logEnd.state, authority: this.#authority };
    const request = devices.nextQuery(round, nowMs);
    const { config, out } = this.#context;
    if (request !== null) out.effect({ kind: "fenceRequest", gateway: config.node, request });
  }

  #noteOutage(peer: NodeName, detail: string | null): void {
    const outage = detail === null ? null : `no fence device answers (${detail})`;
    if (outage !== null && this.#outage === null) this.#logFailure(peer, outage);
    this.#outage = outage;
  }

  /** False if the peer may have resumed since the last membership report. */
  #isReportCurrent(peer: NodeName, nowMs: MonotonicMs): boolean {
    const { isLatestStale, reportedAtMs } = this.#staleReports;
    if (isLatestStale || nowMs - reportedAtMs > REPORT_AGE_MS_MAX) return false;
    return !this.#context.stores.hasSentSince(peer, reportedAtMs);
  }

  #fence({ node: target }: Suspect, plan: readonly FenceLevel[], time: Time): void {
    const { config, out } = this.#context;
    const { node, session } = config;
    // Raft has yet to process the peer's latest entries, which may make this node ineligible
    if (out.hasRaftMessages) return;
    const loss = { ...this.#lossOf(target, time), reason: this.#wait.reason };
    const { reason } = loss;
    // The gateway answers a known id from its ledger. A counter would restart with this object
    const fenceId = `takeover.${session}.${Math.round(time.nowMs)}.${target}`;
    this.#devices.stop();
    out.log("warn", "fencing the peer in order to continue alone", { node: target, reason });
    // An entry appended from now on could reach the peer's next boot without the takeover
    out.raft({ kind: "stepDown" });
    const known = { replica: this.#logEnd.state, heartbeats: this.#heartbeats };
    const options = { node, target, fenceId, reason, plan, authority: this.#authority, out };
    const fencing = new PeerFencing({ ...options, ...known }, time);
    const heardBootId = this.#seen(target)?.bootId ?? null;
    this.#phase = { kind: "fencing", loss, fencing, heardBootId, succeededAtMs: null };
  }

  #awaitResult(phase: Extract<Phase, { kind: "fencing" }>, time: Time): void {
    const { loss, fencing } = phase;
    fencing.tick(this.#statusOf(phase, time), time);
    const { started, ended } = fencing;
    if (ended === null) return this.#abandonIfRebooted(phase, time);
    if (ended.outcome !== "succeeded") {
      if (this.#statusOf(phase, time) === "sameBoot") return this.#fail(loss.peer, ended.detail);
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

  /** An SBD wait can outlast the peer's reboot. The two nodes then elect a leader as usual. */
  #abandonIfRebooted(phase: Extract<Phase, { kind: "fencing" }>, time: Time): void {
    if (!phase.fencing.awaitsOnlySbd || this.#statusOf(phase, time) === "sameBoot") return;
    const node = phase.loss.peer;
    this.#context.out.log("info", "the peer has rebooted: no longer waiting for SBD", { node });
    this.#phase = { kind: "idle" };
  }

  /** A new boot counts only with the peer's known store, because it could be another machine. */
  #statusOf(
    { fencing, heardBootId }: Extract<Phase, { kind: "fencing" }>,
    { nowMs }: Time,
  ): TargetStatus {
    const { target, bootId } = fencing.started;
    const seen = this.#seen(target);
    const isNew = seen?.state === "alive" && ![bootId, heardBootId].includes(seen.bootId);
    return isNew && this.#context.stores.of(target, nowMs) === "known" ? "rebooted" : "sameBoot";
  }

  #seen(peer: NodeName): PeerReport | undefined {
    return this.#context.observations.report?.peers.find(({ node }) => node === peer);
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
    this.#wait.restartDelay(RETRY_PAUSES_MS[Math.min(count, RETRY_PAUSES_MS.length - 1)]!);
  }

  #logFailure(peer: NodeName, detail: string): void {
    const message = `cannot fence the peer. Power it off, then run: quorate fence confirm ${peer}`;
    this.#context.out.log("error", message, { node: peer, why: detail });
  }

  /** Raft ignores the takeover if the log changes first. The next step then tries again. */
  #shrink({ loss, proof }: Extract<Phase, { kind: "fenced" }>, time: Time): void {
    const { codec, consensus, store, out } = this.#context;
    if (!this.isEligible()) {
      this.#phase = { kind: "idle" };
      return;
    }
    const record = { ...loss, members: membersOf(store.identity)!, proof };
    const entries = takeoverEntries(this.#logEnd.state, record, time.wallMs);
    const data = entries.map((command) => codec.encode(command));
    consensus.proposeAgain(false);
    out.raft({ kind: "takeOver", after: this.#logEnd.position, data });
  }

  #lossOf(peer: NodeName, { wallMs: atMs }: Time): Omit<Loss, "reason"> {
    const { node, bootId } = this.#context.observations.report!;
    const silentMs = this.#wait.isSilent ? (this.#suspect?.silentMs ?? null) : null;
    return { self: { node, bootId }, peer, atMs, silentMs };
  }

  /** No DC has had a newer authority, because every committed view is in this node's log. */
  get #authority(): Authority {
    return { term: this.#context.observations.raft.term, view: this.#logEnd.state.view.id };
  }

  #tacticsFor(peer: NodeName): Tactics {
    const { state, position } = this.#logEnd;
    const known = this.#tactics;
    if (known?.position.index === position.index && known.position.term === position.term)
      return known;
    const boot = { node: peer, bootId: state.nodes.get(peer)?.bootId ?? "" };
    const { node } = this.#context.config;
    // There is no race with a peer that may not take over
    const role = isCaughtUpMember(state, boot) ? raceRole(state, { node, peer }) : FIRST;
    const plan = peerFencePlan(state, peer, this.#distrusted.of(boot.bootId));
    this.#tactics = { position, plan, role, hasIntent: hasFenceIntent(state, boot) };
    return this.#tactics;
  }
}
