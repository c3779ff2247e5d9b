/**
 * This node's state for one peer: which heartbeats to accept, how long the peer has been silent,
 * and the peer's latest heartbeat. The caller has already verified the signatures. Source: decision
 * "Failure detection".
 *
 * A heartbeat is accepted only if it proves that the peer is alive now and has received a heartbeat
 * from this process. The heartbeat must echo our session id (chosen at process start), must not
 * belong to an earlier session of the peer, and must have the highest sequence number on its link
 * so far. Replayed packets fail these checks. A heartbeat that fails only because it does not echo
 * our session id still gives us the peer's session id to echo.
 */
import type { BootId, MonotonicMs, NodeName, SessionId } from "@quorate/core";
import { CrashReport } from "./crash-reports/crash-report.ts";
import type { Beat, LinkName, LinkReport } from "./types.ts";

/**
 * The result of receiving a heartbeat. `learned` means that the heartbeat was not accepted, but
 * that we must reply so that the peer learns our session id.
 */
export type Reception = "counted" | "learned" | "ignored";

export interface PeerConfig {
  readonly node: NodeName;
  /** This node's name and this process's session. */
  readonly self: { readonly node: NodeName; readonly session: SessionId };
  readonly links: readonly LinkName[];
  readonly beatIntervalMs: number;
  readonly deadTimeMs: number;
}

/**
 * While a node's membership process is down, its policy-engine sends proxy heartbeats instead.
 * Peers accept proxy heartbeats for this long after the last real heartbeat.
 */
export const DAEMON_DOWN_MS_MAX = 5_000;
/** How long to wait for a peer that announced a restart. */
export const RESTART_MS_MAX = 15_000;
/**
 * Number of a peer's earlier sessions to remember for replay protection. Beyond that, the oldest
 * are forgotten.
 */
const RETIRED_MAX = 1_024;
/**
 * While the peer's current session has sent a heartbeat within this many heartbeat intervals,
 * heartbeats that carry another session id and could be replays do not replace that session.
 */
const TRUSTED_INTERVALS = 2;
/**
 * When a peer reboots, other nodes get the dead time plus this many heartbeat intervals to see its
 * new boot id.
 */
const NEW_BOOT_INTERVALS = 3;

/** A heartbeat counts as missing, not just late, after this many intervals. */
export const MISSING_INTERVALS = 2.5;

interface LinkState {
  heardAtMs: MonotonicMs | null;
  /** Last sequence number received on this link in the peer's current session. */
  sequence: number;
  /** Last `linkSequence` received in that session; null if none. */
  linkSequence: number | null;
  /** Number of heartbeats lost on this link since this process started. */
  lost: number;
  up: boolean;
}

export class Peer {
  readonly node: NodeName;
  readonly crashReport: CrashReport = new CrashReport();
  readonly #config: PeerConfig;
  readonly #linkStates = new Map<LinkName, LinkState>();
  readonly #retired = new Set<SessionId>();
  #session: SessionId | null = null;
  #bootId: BootId | null = null;
  /**
   * When the first heartbeat with the peer's current boot id was accepted. Reset to null once the
   * other nodes have had time to see that boot id too.
   */
  #newBootSinceMs: MonotonicMs | null = null;
  #echo: SessionId | null = null;
  #unknown: SessionId | null = null;
  #mayHaveRestarted = false;
  #proxy: { session: SessionId; sequence: number } | null = null;
  #heardAtMs: MonotonicMs | null = null;
  #silentSinceMs: MonotonicMs | null = null;
  #lostAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #suspected = false;
  #hasLaggingLink = false;
  #latest: Beat | null = null;
  #latestAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(config: PeerConfig) {
    this.node = config.node;
    this.#config = config;
    this.useLinks(config.links);
  }

  /**
   * Replaces the set of links, keeping the state of the links that remain. A new link accepts only
   * heartbeats that are newer than the peer's latest accepted heartbeat.
   */
  useLinks(links: readonly LinkName[]): void {
    for (const known of this.#linkStates.keys())
      if (!links.includes(known)) this.#linkStates.delete(known);
    const sequence = this.#latest?.sequence ?? -1;
    for (const link of links) {
      if (!this.#linkStates.has(link))
        this.#linkStates.set(link, {
          heardAtMs: null,
          sequence,
          linkSequence: null,
          lost: 0,
          up: false,
        });
    }
  }

  /** Session of the last accepted heartbeat. */
  get session(): SessionId | null {
    return this.#session;
  }

  get bootId(): BootId | null {
    return this.#bootId;
  }

  /**
   * True if the peer's current boot was first seen so recently that other nodes' suspicions may
   * still refer to the previous boot.
   */
  get isNewBoot(): boolean {
    return this.#newBootSinceMs !== null;
  }

  /**
   * The peer's session id that we echo in our heartbeats; null before the peer's first heartbeat.
   */
  get echo(): SessionId | null {
    return this.#echo;
  }

  /** The last accepted heartbeat. */
  get latest(): Beat | null {
    return this.#latest;
  }

  /** When `latest` was received. */
  get latestAtMs(): MonotonicMs {
    return this.#latestAtMs;
  }

  /** True if a heartbeat of an unknown session has arrived since the last accepted heartbeat. */
  get mayHaveRestarted(): boolean {
    return this.#mayHaveRestarted;
  }

  /** When a heartbeat from the peer was last found to be lost. */
  get lostAtMs(): MonotonicMs {
    return this.#lostAtMs;
  }

  get suspected(): boolean {
    return this.#suspected;
  }

  /**
   * The time from which the peer's silence is measured. Null if no heartbeat is expected from the
   * peer yet, or if the peer is already suspected.
   */
  get countsFromMs(): MonotonicMs | null {
    return this.#suspected ? null : this.#silentSinceMs;
  }

  /** True if this process has accepted a heartbeat from the peer and does not suspect it. */
  get heard(): boolean {
    return this.#heardAtMs !== null && !this.#suspected;
  }

  /** Number of links on which the peer's heartbeats arrive. */
  get upLinks(): number {
    let up = 0;
    for (const linkState of this.#linkStates.values()) up += Number(linkState.up);
    return up;
  }

  /** True if a heartbeat arrived at or after `sinceMs` on a link that is not in `links`. */
  isReceivedOutside(links: readonly LinkName[], sinceMs: MonotonicMs): boolean {
    for (const [link, { heardAtMs }] of this.#linkStates)
      if (heardAtMs !== null && heardAtMs >= sinceMs && !links.includes(link)) return true;
    return false;
  }

  /**
   * True if the peer's silence counts from `sinceMs` or later: from its last heartbeat or proxy
   * heartbeat, from the end of its announced restart, or from when it was first expected.
   */
  fellSilentSince(sinceMs: MonotonicMs): boolean {
    return this.#silentSinceMs !== null && this.#silentSinceMs >= sinceMs;
  }

  /**
   * True if the peer's membership process is sending heartbeats, so its view of other nodes is
   * current. Proxy heartbeats from its policy-engine do not count.
   */
  get hasCurrentView(): boolean {
    return this.heard && this.upLinks > 0;
  }

  /** True if the peer is reachable on every link that it has used, and has not just started. */
  get isSteady(): boolean {
    for (const { heardAtMs, up } of this.#linkStates.values())
      if (heardAtMs !== null && !up) return false;
    return this.heard && !this.isNewBoot && !this.#mayHaveRestarted;
  }

  /** Returns since when the quietest working link has been silent, apart from `ignored` links. */
  oldestHeartbeatMs(ignored: readonly LinkName[]): MonotonicMs {
    let oldestMs = Number.POSITIVE_INFINITY;
    for (const [link, { heardAtMs }] of this.#linkStates)
      if (heardAtMs !== null && !ignored.includes(link)) oldestMs = Math.min(oldestMs, heardAtMs);
    return oldestMs;
  }

  /** Discounts the silence before `atMs`, because no heartbeats were due in idle mode. */
  assumeHeardAt(atMs: MonotonicMs): void {
    const later = (knownMs: MonotonicMs | null): MonotonicMs | null =>
      knownMs === null ? null : Math.max(knownMs, atMs);
    this.#moveTimes(later);
  }

  receive(beat: Beat, link: LinkName, nowMs: MonotonicMs): Reception {
    const linkState = this.#linkStates.get(link);
    if (linkState === undefined || this.#retired.has(beat.session)) return "ignored";
    const { self } = this.#config;
    const echoed = beat.echoes[self.node] === self.session;
    if (beat.state === "daemon-down")
      return echoed && this.#acceptProxy(beat, nowMs) ? "counted" : "ignored";
    const isShort = beat.mode === "ring";
    if (isShort && (!echoed || beat.session !== this.#session)) return "ignored";
    if (!echoed) return this.#learn(beat.session, nowMs);
    if (beat.session !== this.#session) this.#adopt(beat, nowMs);
    if (beat.sequence <= linkState.sequence) return "ignored";
    const lost = lostBetween(linkState, beat);
    linkState.lost += lost;
    if (lost > 0) this.#lostAtMs = nowMs;
    linkState.sequence = beat.sequence;
    if (!isShort) linkState.linkSequence = beat.linkSequence ?? null;
    linkState.heardAtMs = nowMs;
    linkState.up = true;
    this.#heardAtMs = nowMs;
    this.#suspected = false;
    this.#mayHaveRestarted = false;
    if (this.#latest === null || (!isShort && beat.sequence > this.#latest.sequence)) {
      this.#latest = beat;
      this.#latestAtMs = nowMs;
    }
    this.#silentSinceMs = nowMs + this.#pauseOf(this.#latest);
    return "counted";
  }

  /**
   * Starts the silence timer for a member of the current view, even if it has never sent us a
   * heartbeat.
   */
  expect(nowMs: MonotonicMs): void {
    this.#silentSinceMs ??= nowMs;
  }

  /**
   * Deducts `pausedMs`, for which this process was just paused, from the peer's measured silence on
   * all links.
   */
  excludePause(pausedMs: number, nowMs: MonotonicMs): void {
    const later = (atMs: MonotonicMs | null): MonotonicMs | null =>
      atMs === null ? null : Math.max(atMs, Math.min(atMs + pausedMs, nowMs));
    this.#moveTimes(later);
  }

  #moveTimes(later: (atMs: MonotonicMs | null) => MonotonicMs | null): void {
    this.#heardAtMs = later(this.#heardAtMs);
    this.#silentSinceMs = later(this.#silentSinceMs);
    this.#newBootSinceMs = later(this.#newBootSinceMs);
    for (const linkState of this.#linkStates.values())
      linkState.heardAtMs = later(linkState.heardAtMs);
  }

  #pauseOf({ pauseMs = 0 }: Beat): number {
    return Math.min(pauseMs, Math.max(RESTART_MS_MAX - this.#config.deadTimeMs, 0));
  }

  /**
   * Marks links down and suspects the peer after `limitMs` of silence. Returns whether the link
   * states or the suspicion changed.
   */
  checkSilence(
    nowMs: MonotonicMs,
    limitMs: number,
  ): { readonly suspicion: boolean; readonly links: boolean } {
    let links = false;
    for (const linkState of this.#linkStates.values()) {
      if (!linkState.up || nowMs - (linkState.heardAtMs ?? nowMs) < limitMs) continue;
      linkState.up = false;
      links = true;
    }
    if (this.#suspected || this.#silentSinceMs === null || nowMs - this.#silentSinceMs < limitMs)
      return { suspicion: false, links };
    this.#suspected = true;
    return { suspicion: true, links };
  }

  /**
   * Returns true if heartbeats have just gone missing on one link while they arrive on another,
   * apart from `ignored` links. The bus can then change links before Raft's timers expire.
   */
  checkLag(ignored: readonly LinkName[]): boolean {
    let [oldestMs, newestMs] = [Infinity, -Infinity];
    for (const [link, { heardAtMs, up }] of this.#linkStates) {
      if (!up || heardAtMs === null || ignored.includes(link)) continue;
      oldestMs = Math.min(oldestMs, heardAtMs);
      newestMs = Math.max(newestMs, heardAtMs);
    }
    const hadLaggingLink = this.#hasLaggingLink;
    this.#hasLaggingLink = newestMs - oldestMs >= MISSING_INTERVALS * this.#config.beatIntervalMs;
    return this.#hasLaggingLink && !hadLaggingLink;
  }

  /**
   * Clears `isNewBoot` once other nodes have had time to notice the new boot. Returns true if it
   * did so now.
   */
  expireNewBoot(nowMs: MonotonicMs, limitMs: number): boolean {
    const waitMs = limitMs + NEW_BOOT_INTERVALS * this.#config.beatIntervalMs;
    if (this.#newBootSinceMs === null || nowMs - this.#newBootSinceMs < waitMs) return false;
    this.#newBootSinceMs = null;
    return true;
  }

  linkReports(nowMs: MonotonicMs): LinkReport[] {
    return [...this.#linkStates].map(([link, { heardAtMs, up, lost }]) => ({
      link,
      silentMs: heardAtMs === null ? null : nowMs - heardAtMs,
      up,
      ...(lost === 0 ? {} : { lost }),
    }));
  }

  /**
   * Handles a heartbeat that does not echo our session id. Such a heartbeat could be a replay, so
   * its session id is ignored while the peer's current session is still sending.
   */
  #learn(session: SessionId, nowMs: MonotonicMs): Reception {
    if (session === this.#session) return "ignored"; // the peer has not received our heartbeats yet
    this.#mayHaveRestarted = true;
    const trustedMs = TRUSTED_INTERVALS * this.#config.beatIntervalMs;
    const trusted =
      this.#session !== null && this.#heardAtMs !== null && nowMs - this.#heardAtMs < trustedMs;
    const first = session !== this.#unknown;
    this.#unknown = session;
    if (trusted || session === this.#echo) return first ? "learned" : "ignored";
    this.#echo = session;
    return "learned";
  }

  #adopt(beat: Beat, nowMs: MonotonicMs): void {
    const before = [this.#session, this.#echo];
    this.#session = beat.session;
    this.#echo = beat.session;
    for (const old of before) if (old !== null) this.#retire(old);
    if (beat.bootId !== this.#bootId) this.#newBootSinceMs = nowMs;
    this.#bootId = beat.bootId;
    this.#latest = null;
    for (const linkState of this.#linkStates.values()) {
      linkState.sequence = -1;
      linkState.linkSequence = null;
    }
  }

  /**
   * Handles a proxy heartbeat, which the peer's policy-engine sends while the peer's membership
   * process is down. The heartbeat is accepted only if the peer is reachable and its boot id is
   * unchanged. Proxy heartbeats postpone suspicion to at most `DAEMON_DOWN_MS_MAX` after the last
   * real heartbeat.
   */
  #acceptProxy(beat: Beat, nowMs: MonotonicMs): boolean {
    if (!this.heard || this.#heardAtMs === null || beat.bootId !== this.#bootId) return false;
    const known = this.#proxy;
    if (known?.session === beat.session && beat.sequence <= known.sequence) return false;
    if (known !== null && known.session !== beat.session) this.#retire(known.session);
    this.#proxy = { session: beat.session, sequence: beat.sequence };
    const untilMs = this.#heardAtMs + Math.max(DAEMON_DOWN_MS_MAX - this.#config.deadTimeMs, 0);
    this.#silentSinceMs = Math.max(this.#silentSinceMs ?? untilMs, Math.min(nowMs, untilMs));
    return true;
  }

  #retire(session: SessionId): void {
    // proxy heartbeats may carry the membership process's session id
    if (session === this.#session) return;
    this.#retired.add(session);
    const [oldest] = this.#retired;
    if (this.#retired.size > RETIRED_MAX && oldest !== undefined) this.#retired.delete(oldest);
  }
}

/**
 * Returns the number of heartbeats lost on the link between the previous heartbeat and `beat`; 0
 * for the link's first heartbeat.
 */
function lostBetween({ heardAtMs, sequence, linkSequence }: LinkState, beat: Beat): number {
  if (heardAtMs === null || sequence < 0) return 0;
  if (beat.linkSequence === undefined) return beat.sequence - sequence - 1;
  return linkSequence === null ? 0 : Math.max(beat.linkSequence - linkSequence - 1, 0);
}
