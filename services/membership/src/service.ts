/**
 * Membership: sends and receives beats, and tells the other services of its node who is there.
 * Wires the pure failure detector of `@quorate/membership` to links and gRPC. Keeps nothing: a
 * restart begins a new session and costs the node nothing. Read next: beat-desk.ts, packet.ts,
 * links.ts, then @quorate/membership.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import { type LinkName, NearMissDetector, createMembership } from "@quorate/membership";
import {
  type Clock,
  type LivenessSignals,
  type Logger,
  type QuorateConfig,
  createReadiness,
  programVersion,
  readBootId,
  readRoster,
  serveRpc,
  serviceAddress,
} from "@quorate/runtime";
import { BeatDesk } from "./beat-desk.ts";
import { openKeyDesk } from "./key-desk.ts";
import { NATS_LINK, linkNames } from "./links.ts";
import { readSchedulingCounters } from "./scheduling-counters.ts";
import { Ways } from "./ways.ts";

export interface MembershipService {
  /**
   * Resolves when beats go out and the socket is served. @throws QuorateError
   * QUORATE_CONFIG_INVALID, QUORATE_EXISTS.
   */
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
  /** Of the services in the same process. If absent, they are heard by gRPC. */
  readonly signs?: LivenessSignals;
}

/** Precision of suspicion. */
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

/**
 * The socket first: a second process of this node must find out before its beats take the place of
 * those of the first.
 */
async function start(
  { config, log, clock, signs }: MembershipServiceOptions,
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
  const version = programVersion();
  const session = randomBytes(8).toString("hex");
  const self = { bootId, session, ...(version === "" ? {} : { version }) };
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
      spareLinks: [NATS_LINK],
      beatIntervalMs,
      deadTimeMs,
      tickMs: TICK_MS,
    },
    self,
    clock.nowMs(),
  );
  const nearMisses = new NearMissDetector(
    { node: config.node, session, beatIntervalMs },
    {
      readCounters: readSchedulingCounters,
      onRecorded: (about, { durationMs, cause }) => {
        if (durationMs < deadTimeMs) return;
        log.info({ about, durationMs: Math.round(durationMs), cause }, "near miss");
      },
    },
  );
  const desk = new BeatDesk({
    core,
    nearMisses,
    keys,
    clusterId: config.cluster,
    paths: config.paths,
    known: roster,
    log,
    clock,
    signs: signs ?? null,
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
  desk.start();
  closers.push(() => desk.stop());
  log.info({ session: self.session, links, upMs: Math.round(performance.now()) }, "beating");
  readiness.set("beats", true, "");
  if (config.membership.natsLink) await ways.openNats();
  closers.push(() => desk.pause()); // first of all, while everybody can hear it
  return ways;
}
