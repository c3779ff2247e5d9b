/**
 * The failure detector of one node: beats out, beats in, and the report of who is there. Pure. The
 * host gives a tick when `nextTickMs` has come, each received beat once its signature was checked,
 * and performs the effects in order.
 *
 * - A round of beats goes to every peer on every link each `beatIntervalMs` (but see rounds.ts),
 * and at once when what it says changes. Rounds at once are
 *   limited to `BURST_MAX` between two regular ones, so that no exchange can feed itself; what they would have said goes with the next.
 * - A peer silent on all links for `deadTimeMs` is suspected at the next tick, later only if this
 * process itself was late (self-health.ts).
 * - A report follows each change, and each `REPORT_INTERVAL_MS`. None is sent before this process
 * can know something: a restart of it
 *   must not look like the loss of everybody (invariant 8). As long as it hears nobody, it may be its own links that are not open yet:
 *   for `CONNECT_MS` it neither misses a member of the view nor says that there is no quorum.
 * Source: decision D3.
 */
import {
  type BootId,
  type MonotonicMs,
  type NodeName,
  type SessionId,
  assert,
} from "@quorate/core";
import { Isolation } from "./isolation.ts";
import { LocalProgress } from "./local-progress.ts";
import { DAEMON_DOWN_MS_MAX, MISSING_INTERVALS, Peer, RESTART_MS_MAX } from "./peer.ts";
import { hasConnectedQuorum, isMutual, reportPeers } from "./report.ts";
import { Rounds } from "./rounds.ts";
import { SelfHealth } from "./self-health.ts";
import { Strangers } from "./strangers.ts";
import type {
  Beat,
  LinkName,
  MembershipConfig,
  MembershipEffect,
  MembershipInput,
  MembershipReport,
} from "./types.ts";

export interface Membership {
  step(input: MembershipInput): readonly MembershipEffect[];
  /** When the next tick is due. One that comes earlier does no harm. */
  readonly nextTickMs: MonotonicMs;
  /** What this node knows at `nowMs`, under the next sequence number. */
  report(nowMs: MonotonicMs): MembershipReport;
}

/**
 * Who this process is: the boot id of its node, a session chosen at random at its start, and its
 * program.
 */
export interface MembershipSelf {
  readonly bootId: BootId;
  readonly session: SessionId;
  /** Of its program. If absent, not known. */
  readonly version?: string;
}

const BURST_MAX = 8;
/** Below the promised second by more than a tick. */
const REPORT_INTERVAL_MS = 900;
/** As long as the peers wait for this process, when its node's policy-engine stands in for it. */
const CONNECT_MS = DAEMON_DOWN_MS_MAX;
/** Ages of progress are reported with every report; by this much they change one. */
const PROGRESS_STEP_MS = 1_000;

export function createMembership(
  config: MembershipConfig,
  self: MembershipSelf,
  nowMs: MonotonicMs,
): Membership {
  assert(
    config.deadTimeMs >= 3 * config.beatIntervalMs,
    `dead time ${config.deadTimeMs} ms for beats of ${config.beatIntervalMs} ms`,
  );
  return new FailureDetector(config, self, nowMs);
}

class FailureDetector implements Membership {
  readonly #config: MembershipConfig;
  readonly #self: MembershipSelf;
  /** Since when it listens to the present peers. */
  #startedAtMs: MonotonicMs;
  #links: readonly LinkName[];
  /** Sorted by name. */
  #peers: ReadonlyMap<NodeName, Peer> = new Map();
  #voters: readonly NodeName[];
  #founded: boolean;
  readonly #strangers: Strangers = new Strangers();
  readonly #rounds: Rounds;
  readonly #tickMs: number;
  readonly #health: SelfHealth;
  readonly #isolation: Isolation;
  readonly #progress: LocalProgress = new LocalProgress();
  #effects: MembershipEffect[] = [];
  #beatSequence = 0;
  #nextBeatMs: MonotonicMs;
  #nextTickMs: MonotonicMs;
  #burst = BURST_MAX;
  #leaving = false;
  #pausing = false;
  #reportSequence = 0;
  #nextReportMs: MonotonicMs;
  #reportDue = false;
  #settled = false;
  /** Members of the live view whose silence does not count yet. */
  #members: readonly NodeName[] = [];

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
    this.#isolation = new Isolation(config);
    this.#links = config.links;
    this.#rounds = new Rounds(config);
    this.#voters = config.voters;
    this.#founded = config.founded ?? true;
    this.#peers = this.#peersOf([...config.voters, ...(config.learners ?? [])]);
  }

  get nextTickMs(): MonotonicMs {
    return this.#nextTickMs;
  }

  step(input: MembershipInput): readonly MembershipEffect[] {
    // What waited meanwhile may be read before the tick that tells of the gap
    if (input.kind !== "tick" && this.#health.isBehind(input.nowMs)) this.#onTick(input.nowMs);
    switch (input.kind) {
      case "tick":
        this.#onTick(input.nowMs);
        break;
      case "beat":
        this.#onBeat(input.beat, input.link, input.nowMs);
        break;
      case "progress":
        this.#progress.note(input.part, input.diskWaitMs ?? 0, input.nowMs);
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
        this.#links = input.links;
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
    const { wordsCountFromMs } = this.#health;
    this.#reportSequence += 1;
    const { connectedQuorum, peers } = reportPeers({
      node,
      voters: this.#voters,
      peers: [...this.#peers.values()],
      nowMs,
      wordsCountFromMs,
    });
    const strangers = this.#strangers.present(nowMs);
    const diskWaitMs = this.#progress.diskWaitMs(nowMs);
    return {
      node,
      ...this.#self,
      sequence: this.#reportSequence,
      connectedQuorum: connectedQuorum && this.#founded,
      peers,
      ...(strangers.length === 0 ? {} : { strangers }),
      ...(diskWaitMs === 0 ? {} : { diskWaitMs }),
    };
  }

  /** Who is known already stays known. */
  #peersOf(members: readonly NodeName[]): ReadonlyMap<NodeName, Peer> {
    const { node, beatIntervalMs, deadTimeMs } = this.#config;
    const links = this.#links;
    const self = { node, session: this.#self.session };
    const others = members.filter((member) => member !== node).sort();
    return new Map(
      others.map((peer) => [
        peer,
        this.#peers.get(peer) ?? new Peer({ node: peer, self, links, beatIntervalMs, deadTimeMs }),
      ]),
    );
  }

  /** Of a new peer nothing is known yet, as after a start. */
  #onRoster({ voters, learners = [], nowMs }: Extract<MembershipInput, { kind: "roster" }>): void {
    const before = this.#peers;
    this.#voters = voters;
    this.#founded = true;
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
    let changed = false;
    for (const peer of this.#peers.values()) {
      if (pausedMs > 0) peer.excludePause(pausedMs, nowMs);
      const { suspicion, links } = peer.checkSilence(nowMs, limitMs);
      changed ||= suspicion;
      const known = peer.endNewLife(nowMs, limitMs);
      this.#reportDue ||= suspicion || links || known;
    }
    if (nowMs >= this.#nextBeatMs) {
      const { beatIntervalMs } = this.#config;
      this.#nextBeatMs += beatIntervalMs;
      if (this.#nextBeatMs <= nowMs) this.#nextBeatMs = nowMs + beatIntervalMs; // what was missed is not made up for
      this.#burst = BURST_MAX;
      this.#sendRound(nowMs, { isRegular: true });
    } else if (changed) this.#sendAtOnce(nowMs);
    this.#nextTickMs = this.#planTick(nowMs);
  }

  /** The next beat. Only a peer whose beat is missing is watched at every `tickMs`. */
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
    if (peer === undefined) {
      this.#reportDue ||= this.#strangers.hear(beat.from, nowMs);
      return;
    }
    const { heard, echo, latest, latestAtMs, upLinks } = peer;
    const reception = peer.receive(beat, link, nowMs);
    if (reception === "counted") this.#isolation.onHeard(this.#peers.values(), nowMs);
    if (reception === "learned" || peer.heard !== heard || peer.echo !== echo)
      this.#sendAtOnce(nowMs);
    if (peer.heard !== heard || peer.upLinks !== upLinks) this.#reportDue = true;
    if (peer.latest !== null && peer.latest !== latest && saysNews(latest, peer.latest))
      this.#reportDue = true;
    const { wordsCountFromMs } = this.#health;
    if (latestAtMs < wordsCountFromMs && peer.latestAtMs >= wordsCountFromMs)
      this.#reportDue = true;
  }

  #sendAtOnce(nowMs: MonotonicMs): void {
    if (this.#burst === 0) return;
    this.#burst -= 1;
    this.#sendRound(nowMs);
  }

  /** One beat per link, the same for all peers. */
  #sendRound(nowMs: MonotonicMs, { isRegular } = { isRegular: false }): void {
    this.#beatSequence += 1;
    const peers = [...this.#peers.values()];
    const suspects = peers.filter(
      ({ node, suspected }) => suspected && !this.#isolation.excuses(node),
    );
    const content = {
      clusterId: this.#config.clusterId,
      from: this.#config.node,
      ...this.#self,
      sequence: this.#beatSequence,
      echoes: Object.fromEntries(
        peers.flatMap(({ node, echo }) => (echo === null ? [] : [[node, echo]])),
      ),
      hears: peers.filter(({ heard }) => heard).map(({ node }) => node),
      suspects: suspects.map(({ node }) => node),
      suspectedLives: Object.fromEntries(
        suspects.flatMap(({ node, bootId }) => (bootId === null ? [] : [[node, bootId]])),
      ),
      progress: this.#progress.at(nowMs),
      state: this.#leaving ? "leaving" : "up",
      ...(this.#pausing ? { pauseMs: RESTART_MS_MAX } : {}),
    } as const;
    for (const link of this.#links) {
      const linkSequence = this.#rounds.next(link, { isRegular, peers, nowMs });
      if (linkSequence === null) continue;
      const beat: Beat = { ...content, link, linkSequence };
      for (const { node } of peers) this.#effects.push({ kind: "sendBeat", to: node, link, beat });
    }
  }

  /**
   * Quorum can be told after the dead time; that there is none only when the links had the time to
   * open.
   */
  #knowsEnough(nowMs: MonotonicMs): boolean {
    const { node, deadTimeMs } = this.#config;
    const listenedMs = nowMs - this.#startedAtMs;
    const peers = [...this.#peers.values()];
    if (peers.every((peer) => isMutual(peer, node))) return true;
    if (listenedMs < deadTimeMs) return false;
    return listenedMs >= CONNECT_MS || hasConnectedQuorum({ node, voters: this.#voters, peers });
  }

  #reportIfDue(nowMs: MonotonicMs): void {
    if (!this.#settled) {
      this.#settled = this.#knowsEnough(nowMs);
      if (!this.#settled) return;
    }
    if (!this.#reportDue && nowMs < this.#nextReportMs) return;
    this.#reportDue = false;
    this.#nextReportMs = nowMs + REPORT_INTERVAL_MS;
    this.#effects.push({ kind: "report", report: this.report(nowMs) });
  }
}

/**
 * Whether a report would say something else: its session and boot, whom it hears and suspects, its
 * state, how its parts get on.
 */
function saysNews(before: Beat | null, now: Beat): boolean {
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
