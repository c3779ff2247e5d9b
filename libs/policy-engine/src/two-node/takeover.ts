/**
 * Lets one of two voters continue alone: waits for the unresponsive peer, fences it, and becomes
 * the sole voter. Source: docs/adr/0029-two-nodes.md, rules 1 to 5.
 */
import type { Authority, BootId, MonotonicMs, NodeName, Time } from "@quorate/core";
import { type FenceLevel, type FenceReply, canConfirm } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { LogPosition } from "@quorate/raft";
import { type Command, hasFenceIntent } from "@quorate/replica";
import { membersOf } from "../consensus/member-identity.ts";
import { PowerChecks } from "../dc/fencing/query-suspect-power-state.ts";
import { LastHeartbeats } from "../dc/fencing/watchdog-countdown.ts";
import { StaleReports } from "../dc/view/stale-reports.ts";
import type { Suspect } from "../liveness/pause-allowances.ts";
import { isCaughtUpMember } from "../state-queries/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { raceDelayMs } from "./fence-race.ts";
import { LogEnd } from "./log-end.ts";
import { type FenceEnded, PeerFencing, peerFencePlan } from "./peer-fencing.ts";
import { PeerWait } from "./peer-wait.ts";
import { type Loss, takeoverEntries } from "./takeover-entries.ts";

/** The membership service reports every second. An older report shows that it hangs or is down. */
const REPORT_AGE_MS_MAX = 1_500;
/** The pauses after consecutive failed fencings. The last value repeats. */
const RETRY_PAUSES_MS: readonly number[] = [500, 1_000, 2_000, 4_000, 8_000, 15_000];
/** After a successful fencing, heartbeats of the fenced boot must stop within this time. */
const LAST_HEARTBEAT_MS = 3_000;
const NO_DEVICES: ReadonlySet<string> = new Set();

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
  readonly delayMs: number;
  /** True if a DC has already decided to fence the peer. */
  readonly hasIntent: boolean;
}

export interface TakeoverProgress {
  readonly isFencing: boolean;
  /** The wait for the peer, or null if this node is not going to fence it. */
  readonly suspect: Suspect | null;
  /** The last failed fencing since the peer became unresponsive. */
  readonly failure: string | null;
}

export class Takeover {
  readonly #context: TwoNodeContext;
  readonly #logEnd: LogEnd;
  readonly #wait: PeerWait;
  readonly #checks: PowerChecks;
  readonly #heartbeats = new LastHeartbeats();
  readonly #staleReports = new StaleReports();
  #phase: Phase = { kind: "idle" };
  #tactics: Tactics | null = null;
  #suspect: Suspect | null = null;
  #failure: { readonly count: number; readonly detail: string } | null = null;
  /** The devices that reported a boot of the peer as off while it kept sending heartbeats. */
  #distrusted: { readonly bootId: BootId | null; readonly ids: readonly string[] } | null = null;
  #fencings = 0;

  constructor(context: TwoNodeContext) {
    const { config, replica } = context;
    this.#context = context;
    this.#logEnd = new LogEnd(context);
    this.#wait = new PeerWait(context);
    const name = `${config.session}/peer`;
    this.#checks = new PowerChecks({ node: config.node, name, replica, recentChecks: new Map() });
  }

  /**
   * True from the first fence command until the fencing fails or this node is the sole voter. The
   * log must not change meanwhile, and the peer must get no watchdog lease.
   */
  get ignoresPeer(): boolean {
    return this.#phase.kind !== "idle";
  }

  get progress(): TakeoverProgress {
    const failure = this.#failure?.detail ?? null;
    return { isFencing: this.ignoresPeer, suspect: this.#suspect, failure };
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
    if (this.#phase.kind === "fencing") this.#phase.fencing.onReply(reply, time);
    if (reply.outcome === "succeeded" && reply.powered !== null) this.#wait.onDeviceAnswer();
    const off = this.#checks.onReply(reply, time);
    if (off !== null) this.#wait.end(off.episode, `powered off according to ${off.devices}`);
  }

  /** Takes an administrator's word that the peer is off. Returns false if that is not enough. */
  confirm(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): boolean {
    if (!this.isEligible()) return false;
    const reason = `powered off according to ${command.by}`;
    const loss = { ...this.#lossOf(command.target, time), reason };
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
    }
    const isWaiting = peer !== null && this.#wait.isOpen && this.canFence(peer);
    const tactics = isWaiting ? this.#tacticsFor(peer) : null;
    if (tactics?.hasIntent === true && this.#failure === null)
      this.#wait.endSilence("it was being fenced");
    if (tactics !== null && tactics.delayMs > 0 && hasStatus(tactics.plan))
      this.#wait.awaitDevice();
    const before = this.#suspect;
    const suspect =
      tactics === null ? null : this.#wait.suspect(peer!, tactics.delayMs, time.nowMs);
    this.#suspect = suspect;
    if (suspect === null && before === null) return;
    const isDue = suspect?.leftMs === 0 && this.#isReportCurrent(suspect.node, time.nowMs);
    this.#checkPower(suspect !== null && this.#wait.isSilent && !isDue ? [suspect] : [], time);
    if (isDue) this.#fence(suspect, tactics!.plan, time);
  }

  /** False if the peer may have resumed since the last membership report. */
  #isReportCurrent(peer: NodeName, nowMs: MonotonicMs): boolean {
    const { isLatestStale, reportedAtMs } = this.#staleReports;
    if (isLatestStale || nowMs - reportedAtMs > REPORT_AGE_MS_MAX) return false;
    return !this.#context.stores.hasSentSince(peer, reportedAtMs);
  }

  #checkPower(suspects: readonly Suspect[], time: Time): void {
    const { config, out } = this.#context;
    const query = { suspects, members: [config.node], devicesInUse: NO_DEVICES };
    for (const effect of this.#checks.advance({ ...query, authority: this.#authority }, time))
      if (effect.kind === "fenceRequest") out.effect(effect);
  }

  #fence({ node: target }: Suspect, plan: readonly FenceLevel[], time: Time): void {
    const { config, out } = this.#context;
    const { node, session } = config;
    // Raft has yet to process the peer's latest entries, which may make this node ineligible
    if (out.hasRaftMessages) return;
    const loss = { ...this.#lossOf(target, time), reason: this.#wait.reason };
    const { reason } = loss;
    this.#fencings += 1;
    const fenceId = `takeover.${session}.${this.#fencings}.${target}`;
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
    fencing.tick(time);
    const { started, ended } = fencing;
    if (ended === null) return this.#abandonIfRebooted(phase, time);
    if (ended.outcome !== "succeeded") return this.#fail(loss.peer, ended.detail);
    if (!this.#isHeard(started)) {
      this.#phase = { kind: "fenced", loss, proof: [started, this.#withFailures(ended)] };
      return;
    }
    phase.succeededAtMs ??= time.nowMs;
    if (time.nowMs - phase.succeededAtMs < LAST_HEARTBEAT_MS) return;
    const ids = [...this.#distrustedFor(started.bootId), ...(ended.device?.split(",") ?? [])];
    this.#distrusted = { bootId: started.bootId, ids };
    this.#tactics = null;
    const device = ended.device ?? "the fence device";
    this.#fail(
      loss.peer,
      `${device} reports that ${loss.peer} is off, but it still sends heartbeats`,
    );
  }

  /** An SBD wait can outlast the peer's reboot. The two nodes then elect a leader as usual. */
  #abandonIfRebooted(phase: Extract<Phase, { kind: "fencing" }>, { nowMs }: Time): void {
    const { stores, out } = this.#context;
    const { fencing, heardBootId } = phase;
    const { target, bootId } = fencing.started;
    const seen = this.#seen(target);
    const isNew = seen?.state === "alive" && ![bootId, heardBootId].includes(seen.bootId);
    if (!isNew || !fencing.awaitsOnlySbd || stores.of(target, nowMs) !== "known") return;
    out.log("info", "the peer has rebooted: no longer waiting for SBD", { node: target });
    this.#phase = { kind: "idle" };
  }

  #seen(peer: NodeName): PeerReport | undefined {
    return this.#context.observations.report?.peers.find(({ node }) => node === peer);
  }

  #distrustedFor(bootId: BootId | null): readonly string[] {
    return this.#distrusted?.bootId === bootId ? this.#distrusted.ids : [];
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
    const count = this.#failure?.count ?? 0;
    this.#failure = { count: count + 1, detail };
    this.#phase = { kind: "idle" };
    this.#wait.restartDelay(RETRY_PAUSES_MS[Math.min(count, RETRY_PAUSES_MS.length - 1)]!);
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
    const delayMs = isCaughtUpMember(state, boot) ? raceDelayMs(state, { node, peer }) : 0;
    const plan = peerFencePlan(state, peer, this.#distrustedFor(boot.bootId));
    this.#tactics = { position, plan, delayMs, hasIntent: hasFenceIntent(state, boot) };
    return this.#tactics;
  }
}

/** True if the power status can be read through some level of the plan. */
function hasStatus(plan: readonly FenceLevel[]): boolean {
  return plan.some((level) => level.every((part) => part.some(canConfirm)));
}
