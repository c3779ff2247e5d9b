/**
 * Membership: sends and receives beats, and tells the other services of its node who is there. Wires the pure failure detector of
 * `@quorate/membership` to links and gRPC. Every input is handled to its end within one turn of the event loop, so that no queue stands
 * between a packet and its effects. Keeps nothing: a restart begins a new session and costs the node nothing.
 * Read next: packet.ts, links.ts, then @quorate/membership.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import {
  type Beat,
  type LinkName,
  type Membership,
  type MembershipEffect,
  type MembershipInput,
  type MembershipReport,
  createMembership,
} from "@quorate/membership";
import {
  type Clock,
  type KnownRoster,
  type Logger,
  type QuorateConfig,
  createReadiness,
  isMachineStopping,
  readBootId,
  readRoster,
  serveRpc,
  serviceAddress,
} from "@quorate/runtime";
import { DropLog } from "./drop-log.ts";
import { type KeyDesk, openKeyDesk } from "./key-desk.ts";
import { type BeatLink, linkNames } from "./links.ts";
import { type MembershipRpc, createMembershipRpc } from "./membership-rpc.ts";
import { openPacket, sealBeat } from "./packet.ts";
import { ReportLog } from "./report-log.ts";
import { watchRoster } from "./roster-watch.ts";
import { Ways } from "./ways.ts";

export interface MembershipService {
  /** Resolves when beats go out and the socket is served. @throws QuorateError QUORATE_CONFIG_INVALID, QUORATE_EXISTS. */
  start(): Promise<void>;
  /** Takes other addresses, links and servers; the peers notice no restart. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** Without a word to the peers: to stop this daemon is not to leave the cluster. */
  close(): Promise<void>;
}

export interface MembershipServiceOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly clock: Clock;
}

/** Precision of beats and of suspicion. */
const TICK_MS = 20;
const CLOSE_DEADLINE_MS = 500;

export function createMembershipService(options: MembershipServiceOptions): MembershipService {
  const closers: (() => Promise<void> | void)[] = [];
  let ways: Ways | null = null;
  const close = async (): Promise<void> => {
    for (const step of closers.splice(0).toReversed()) await step();
  };
  return {
    async start() {
      try {
        ways = await start(options, closers);
      } catch (error) {
        await close();
        throw error;
      }
    },
    useNetwork: async (config) => ways?.use(config),
    close,
  };
}

/** The socket first: a second process of this node must find out before its beats take the place of those of the first. */
async function start(
  { config, log, clock }: MembershipServiceOptions,
  closers: (() => Promise<void> | void)[],
): Promise<Ways> {
  const readiness = createReadiness(["beats"]);
  const links = linkNames(config);
  const [keys, bootId, roster] = await Promise.all([
    openKeyDesk({ config, log, clock }),
    readBootId(config.paths.bootId),
    readRoster(config.paths).catch(() => null),
  ]);
  closers.push(() => keys.close());
  const self = { bootId, session: randomBytes(8).toString("hex") };
  const { beatIntervalMs, deadTimeMs } = config.membership;
  const names = roster?.names ?? null;
  const voters = names ?? config.nodes.map(({ name }) => name);
  const core = createMembership(
    {
      node: config.node,
      voters,
      learners: roster?.learners ?? [],
      founded: names !== null,
      clusterId: config.cluster,
      links,
      beatIntervalMs,
      deadTimeMs,
      tickMs: TICK_MS,
    },
    self,
    clock.nowMs(),
  );
  const desk = new BeatDesk({
    core,
    keys,
    clusterId: config.cluster,
    votersKnown: roster !== null,
    log,
    clock,
  });

  mkdirSync(config.paths.run, { recursive: true });
  const rpc = await serveRpc({
    addresses: [serviceAddress(config.paths.run, "membership")],
    services: [desk.rpc.service],
    log,
  });
  closers.push(() => rpc.close(CLOSE_DEADLINE_MS));

  const context = {
    config,
    log,
    onPacket: (packet: Uint8Array, link: LinkName) => desk.onPacket(packet, link),
  };
  const ways = new Ways(desk, context);
  closers.push(() => ways.close());
  await ways.openUdp();
  const watch = watchRoster({
    paths: config.paths,
    log,
    known: roster,
    onChange: (changed) => desk.onRoster(changed),
  });
  closers.push(() => watch.close());
  desk.tick();
  const ticker = setInterval(() => desk.tick(), TICK_MS);
  closers.push(() => clearInterval(ticker));
  log.info({ session: self.session, links, upMs: Math.round(performance.now()) }, "beating");
  readiness.set("beats", true, "");
  if (config.membership.natsLink) await ways.openNats();
  closers.push(() => desk.pause()); // first of all, while everybody can hear it
  return ways;
}

/** Between the core and the world: inputs in, effects out. */
class BeatDesk {
  readonly #core: Membership;
  readonly #keys: KeyDesk;
  readonly #clusterId: string;
  readonly #clock: Clock;
  readonly #links = new Map<LinkName, BeatLink>();
  readonly #drops: DropLog;
  readonly #reports: ReportLog;
  readonly rpc: MembershipRpc;
  readonly #log: Logger;
  /** Before the policy-engine has said who votes, no report leaves: silence for a moment costs nothing, "no quorum" stops resources. */
  #votersKnown: boolean;
  #settled = false;

  constructor({
    core,
    keys,
    clusterId,
    votersKnown,
    log,
    clock,
  }: {
    core: Membership;
    keys: KeyDesk;
    clusterId: string;
    votersKnown: boolean;
    log: Logger;
    clock: Clock;
  }) {
    this.#core = core;
    this.#keys = keys;
    this.#clusterId = clusterId;
    this.#clock = clock;
    this.#log = log;
    this.#votersKnown = votersKnown;
    if (!votersKnown)
      log.info({}, "no reports before the policy-engine of this node has said who votes");
    this.#drops = new DropLog(log);
    this.#reports = new ReportLog(log);
    this.rpc = createMembershipRpc({
      present: () => (this.#settled ? this.#withKey(core.report(clock.nowMs())) : null),
      progress: (part) => this.#step({ kind: "progress", nowMs: clock.nowMs(), part }),
      partEnded: (part) => this.#step({ kind: "partEnded", nowMs: clock.nowMs(), part }),
      seed: (members) => this.#step({ kind: "seed", nowMs: clock.nowMs(), members }),
      leave: () => this.#leave(),
      log,
    });
  }

  /** Null: there is no cluster yet. */
  onRoster({ names, learners = [] }: KnownRoster): void {
    const fields = { voters: names?.join(" ") ?? "", learners: learners.join(" ") };
    this.#log.info(fields, names === null ? "there is no cluster yet" : "who votes");
    this.#votersKnown = true;
    if (names !== null)
      this.#step({ kind: "roster", nowMs: this.#clock.nowMs(), voters: names, learners });
  }

  addLink(link: BeatLink): void {
    this.#links.set(link.name, link);
  }

  /** From now on beats are sent and counted on these only. */
  useLinks(names: readonly LinkName[]): void {
    for (const known of this.#links.keys()) if (!names.includes(known)) this.#links.delete(known);
    this.#log.info({ links: names }, "links have changed");
    this.#step({ kind: "links", nowMs: this.#clock.nowMs(), links: names });
  }

  tick(): void {
    const nowMs = this.#clock.nowMs();
    this.#step({ kind: "tick", nowMs });
    this.#drops.flush(nowMs);
  }

  onPacket(packet: Uint8Array, link: LinkName): void {
    const opened = openPacket(packet, this.#keys.ring);
    if (!opened.ok) {
      if (opened.why !== "signature" || !this.#keys.isExplained(packet))
        this.#drops.count(link, opened.why);
      return;
    }
    const { beat, isCurrent } = opened;
    if (beat.clusterId !== this.#clusterId) return this.#drops.count(link, "cluster");
    if (beat.link !== link) return this.#drops.count(link, "link");
    if (isCurrent) this.#keys.hear(beat.from);
    this.#step({ kind: "beat", nowMs: this.#clock.nowMs(), link, beat });
  }

  #withKey(report: MembershipReport): MembershipReport {
    return { ...report, key: this.#keys.report(report) };
  }

  /**
   * The policy-engine stands in from now on; where it is restarted too, the peers wait. Not so when
   * the machine goes down: then the others are to take over at once.
   */
  async pause(): Promise<void> {
    this.rpc.end();
    if (await isMachineStopping()) return;
    this.#step({ kind: "pause", nowMs: this.#clock.nowMs() });
    await Promise.all([...this.#links.values()].map((link) => link.flush()));
  }

  async #leave(): Promise<void> {
    this.#step({ kind: "leave", nowMs: this.#clock.nowMs() });
    await Promise.all([...this.#links.values()].map((link) => link.flush()));
  }

  #step(input: MembershipInput): void {
    this.#perform(this.#core.step(input));
  }

  /** A round holds one beat per link, repeated for each peer: it is signed once, and on a shared link sent once. */
  #perform(effects: readonly MembershipEffect[]): void {
    const sealed = new Map<Beat, readonly Uint8Array[]>();
    for (const effect of effects) {
      switch (effect.kind) {
        case "sendBeat": {
          const link = this.#links.get(effect.link);
          const known = sealed.get(effect.beat);
          if (link === undefined || (known !== undefined && link.shared)) break;
          const packets = known ?? sealBeat(effect.beat, this.#keys.ring);
          sealed.set(effect.beat, packets);
          for (const packet of packets) link.send(packet, effect.to);
          break;
        }
        case "report":
          if (!this.#votersKnown) break;
          this.#settled = true;
          this.#reports.note(effect.report);
          this.rpc.publish(this.#withKey(effect.report));
          break;
      }
    }
  }
}
