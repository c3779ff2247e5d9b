/**
 * What this node knows of one peer: which of its beats count, since when it is silent, what it last
 * said.
 *
 * A beat counts only if it proves that the peer lives now and has heard this very process: it
 * echoes this process's session, is of no earlier session of the peer, and is newer than all before
 * it on its link. Whoever repeats recorded packets has none of that. What does not count may still
 * teach: from the first beat of an unknown session this node learns what to echo. Signatures were
 * checked before. Source: decision D3.
 */
import type { BootId, MonotonicMs, NodeName, SessionId } from "@quorate/core";
import type { Beat, LinkName, LinkReport } from "./types.ts";

/**
 * What became of a beat. `learned`: it does not count, but the peer needs an answer to find out our
 * session.
 */
export type Reception = "counted" | "learned" | "ignored";

export interface PeerConfig {
  readonly node: NodeName;
  /** This node, and the session of this process. */
  readonly self: { readonly node: NodeName; readonly session: SessionId };
  readonly links: readonly LinkName[];
  readonly beatIntervalMs: number;
  readonly deadTimeMs: number;
}

/** How long beats of the policy-engine may stand in for those of the node's membership process. */
export const DAEMON_DOWN_MS_MAX = 5_000;
/** How long a restart that was announced is waited for. */
export const RESTART_MS_MAX = 15_000;
/**
 * Earlier sessions of a peer that are remembered. More restarts than this in one life of this
 * process, and the first are forgotten.
 */
const RETIRED_MAX = 1_024;
/**
 * A session that was heard within this many beat intervals is not doubted for a beat of another
 * that proves nothing.
 */
const TRUSTED_INTERVALS = 2;
/** Beats that the others have, beyond the dead time, to say that they hear a new life too. */
const NEW_LIFE_INTERVALS = 3;

/** Intervals without a beat after which it is not merely late, but missing. */
export const MISSING_INTERVALS = 2.5;

interface Way {
  heardAtMs: MonotonicMs | null;
  /** Last sequence on this link in the adopted session. */
  sequence: number;
  /** The same for `linkSequence`; null: none came. */
  linkSequence: number | null;
  /** Beats that were sent on this link and did not come, in the life of this process. */
  lost: number;
  up: boolean;
}

export class Peer {
  readonly node: NodeName;
  readonly #config: PeerConfig;
  readonly #ways = new Map<LinkName, Way>();
  readonly #retired = new Set<SessionId>();
  #session: SessionId | null = null;
  #bootId: BootId | null = null;
  /** When the first beat of `#bootId` counted; null once that is long ago. */
  #newLifeSinceMs: MonotonicMs | null = null;
  #echo: SessionId | null = null;
  #unknown: SessionId | null = null;
  #standIn: { session: SessionId; sequence: number } | null = null;
  #heardAtMs: MonotonicMs | null = null;
  #silentSinceMs: MonotonicMs | null = null;
  #suspected = false;
  #latest: Beat | null = null;
  #latestAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(config: PeerConfig) {
    this.node = config.node;
    this.#config = config;
    this.useLinks(config.links);
  }

  /**
   * What is known of a link that stays is kept. On a new one nothing counts that was said before.
   */
  useLinks(links: readonly LinkName[]): void {
    for (const known of this.#ways.keys()) if (!links.includes(known)) this.#ways.delete(known);
    const sequence = this.#latest?.sequence ?? -1;
    for (const link of links) {
      if (!this.#ways.has(link))
        this.#ways.set(link, { heardAtMs: null, sequence, linkSequence: null, lost: 0, up: false });
    }
  }

  /** Session of the last counted beat. */
  get session(): SessionId | null {
    return this.#session;
  }

  get bootId(): BootId | null {
    return this.#bootId;
  }

  /**
   * Heard in this life for so short a time that others may not know of it yet: what they say of the
   * node may be about the life before.
   */
  get isNewLife(): boolean {
    return this.#newLifeSinceMs !== null;
  }

  /** What this node's beats echo to the peer; null before its first beat. */
  get echo(): SessionId | null {
    return this.#echo;
  }

  /** The last counted beat. */
  get latest(): Beat | null {
    return this.#latest;
  }

  /** When it was read. */
  get latestAtMs(): MonotonicMs {
    return this.#latestAtMs;
  }

  get suspected(): boolean {
    return this.#suspected;
  }

  /** Since when its silence counts; null: it does not, or the peer is suspected already. */
  get countsFromMs(): MonotonicMs | null {
    return this.#suspected ? null : this.#silentSinceMs;
  }

  /** Heard in this life of this process, and not suspected. */
  get heard(): boolean {
    return this.#heardAtMs !== null && !this.#suspected;
  }

  /** Links on which its beats come. */
  get upLinks(): number {
    let up = 0;
    for (const way of this.#ways.values()) up += Number(way.up);
    return up;
  }

  /** Whether a beat came since then on another link than these. */
  isHeardBeside(links: readonly LinkName[], sinceMs: MonotonicMs): boolean {
    for (const [link, { heardAtMs }] of this.#ways)
      if (heardAtMs !== null && heardAtMs >= sinceMs && !links.includes(link)) return true;
    return false;
  }

  /** Whether the peer was never heard, and this node began to expect it at `sinceMs` or later. */
  isExpectedSince(sinceMs: MonotonicMs): boolean {
    const startMs = this.#silentSinceMs;
    return this.#heardAtMs === null && startMs !== null && startMs >= sinceMs;
  }

  /**
   * Its own beats come, so that what they say of others is of now; not so while the policy-engine
   * stands in.
   */
  get testifies(): boolean {
    return this.heard && this.upLinks > 0;
  }

  receive(beat: Beat, link: LinkName, nowMs: MonotonicMs): Reception {
    const way = this.#ways.get(link);
    if (way === undefined || this.#retired.has(beat.session)) return "ignored";
    const { self } = this.#config;
    const echoed = beat.echoes[self.node] === self.session;
    if (beat.state === "daemon-down")
      return echoed && this.#standsIn(beat, nowMs) ? "counted" : "ignored";
    if (!echoed) return this.#learn(beat.session, nowMs);
    if (beat.session !== this.#session) this.#adopt(beat, nowMs);
    if (beat.sequence <= way.sequence) return "ignored";
    way.lost += lostBetween(way, beat);
    way.sequence = beat.sequence;
    way.linkSequence = beat.linkSequence ?? null;
    way.heardAtMs = nowMs;
    way.up = true;
    this.#heardAtMs = nowMs;
    this.#suspected = false;
    if (this.#latest === null || beat.sequence > this.#latest.sequence) {
      this.#latest = beat;
      this.#latestAtMs = nowMs;
    }
    this.#silentSinceMs = nowMs + this.#pauseOf(this.#latest);
    return "counted";
  }

  /**
   * A member of the live view: from now on its silence counts, though this process never heard it.
   */
  expect(nowMs: MonotonicMs): void {
    this.#silentSinceMs ??= nowMs;
  }

  /** Time in which nobody listened, up to now, is taken out of every silence. */
  excludePause(pausedMs: number, nowMs: MonotonicMs): void {
    const later = (atMs: MonotonicMs | null): MonotonicMs | null =>
      atMs === null ? null : Math.max(atMs, Math.min(atMs + pausedMs, nowMs));
    this.#heardAtMs = later(this.#heardAtMs);
    this.#silentSinceMs = later(this.#silentSinceMs);
    this.#newLifeSinceMs = later(this.#newLifeSinceMs);
    for (const way of this.#ways.values()) way.heardAtMs = later(way.heardAtMs);
  }

  #pauseOf({ pauseMs = 0 }: Beat): number {
    return Math.min(pauseMs, Math.max(RESTART_MS_MAX - this.#config.deadTimeMs, 0));
  }

  /** Suspects the peer after `limitMs` of silence. Tells what changed. */
  checkSilence(
    nowMs: MonotonicMs,
    limitMs: number,
  ): { readonly suspicion: boolean; readonly links: boolean } {
    let links = false;
    for (const way of this.#ways.values()) {
      if (!way.up || nowMs - (way.heardAtMs ?? nowMs) < limitMs) continue;
      way.up = false;
      links = true;
    }
    if (this.#suspected || this.#silentSinceMs === null || nowMs - this.#silentSinceMs < limitMs)
      return { suspicion: false, links };
    this.#suspected = true;
    return { suspicion: true, links };
  }

  /** True when from now on what others say of the node is about its present life. */
  endNewLife(nowMs: MonotonicMs, limitMs: number): boolean {
    const wordMs = limitMs + NEW_LIFE_INTERVALS * this.#config.beatIntervalMs;
    if (this.#newLifeSinceMs === null || nowMs - this.#newLifeSinceMs < wordMs) return false;
    this.#newLifeSinceMs = null;
    return true;
  }

  linkReports(nowMs: MonotonicMs): LinkReport[] {
    return [...this.#ways].map(([link, { heardAtMs, up, lost }]) => ({
      link,
      silentMs: heardAtMs === null ? null : nowMs - heardAtMs,
      up,
      ...(lost === 0 ? {} : { lost }),
    }));
  }

  /** Such a beat proves nothing of the present, so it never displaces a session that does. */
  #learn(session: SessionId, nowMs: MonotonicMs): Reception {
    if (session === this.#session) return "ignored"; // it has still to hear of us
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
    if (beat.bootId !== this.#bootId) this.#newLifeSinceMs = nowMs;
    this.#bootId = beat.bootId;
    this.#latest = null;
    for (const way of this.#ways.values()) {
      way.sequence = -1;
      way.linkSequence = null;
    }
  }

  /**
   * Only for a node that is heard, in its known boot, and never for longer than
   * `DAEMON_DOWN_MS_MAX` after its own last beat.
   */
  #standsIn(beat: Beat, nowMs: MonotonicMs): boolean {
    if (!this.heard || this.#heardAtMs === null || beat.bootId !== this.#bootId) return false;
    const known = this.#standIn;
    if (known?.session === beat.session && beat.sequence <= known.sequence) return false;
    if (known !== null && known.session !== beat.session) this.#retire(known.session);
    this.#standIn = { session: beat.session, sequence: beat.sequence };
    const untilMs = this.#heardAtMs + Math.max(DAEMON_DOWN_MS_MAX - this.#config.deadTimeMs, 0);
    this.#silentSinceMs = Math.max(this.#silentSinceMs ?? untilMs, Math.min(nowMs, untilMs));
    return true;
  }

  #retire(session: SessionId): void {
    if (session === this.#session) return; // a stand-in may go on under the name of the process it stands in for
    this.#retired.add(session);
    const [oldest] = this.#retired;
    if (this.#retired.size > RETIRED_MAX && oldest !== undefined) this.#retired.delete(oldest);
  }
}

/** Of those before the first one nothing is known. */
function lostBetween({ heardAtMs, sequence, linkSequence }: Way, beat: Beat): number {
  if (heardAtMs === null || sequence < 0) return 0;
  if (beat.linkSequence === undefined) return beat.sequence - sequence - 1;
  return linkSequence === null ? 0 : Math.max(beat.linkSequence - linkSequence - 1, 0);
}
