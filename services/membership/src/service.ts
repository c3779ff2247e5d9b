/**
 * The membership service sends and receives heartbeats, and reports to the node's other services
 * which peers are reachable. This file wires the pure failure detector of `@quorate/membership` to
 * the links and gRPC. The detector has no persistent state: a restart begins a new session and does
 * not affect the node. Read next: heartbeat-handler.ts, packet.ts, links.ts, then
 * @quorate/membership.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync } from "node:fs";
import { NearMissDetector, createMembership } from "@quorate/membership";
import {
  type Clock,
  type LivenessSignals,
  type Logger,
  type QuorateConfig,
  type SignalMemory,
  createReadiness,
  openSignalFiles,
  programVersion,
  readBootId,
  readMachineIdentity,
  readRoster,
  serveRpc,
  serviceAddress,
  signalsInMemory,
} from "@quorate/runtime";
import { HeartbeatHandler } from "./heartbeat-handler.ts";
import { openHeartbeatKeys } from "./heartbeat-keys.ts";
import { NATS_LINK, linkNames } from "./links.ts";
import { readSchedulingCounters } from "./kernel-cpu-delay-counters.ts";
import { LinkManager } from "./link-manager.ts";

export interface MembershipService {
  /**
   * Resolves once heartbeats are being sent and the socket is listening.
   * @throws QuorateError QUORATE_CONFIG_INVALID, QUORATE_EXISTS.
   */
  start(): Promise<void>;
  /** Applies new addresses, links and NATS servers without a restart. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /**
   * Stops the membership service without announcing a departure, so the node stays in the cluster.
   */
  close(): Promise<void>;
}

export interface MembershipServiceOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly clock: Clock;
  /** The memory for liveness signals, if the other services are threads of this process. */
  readonly signs?: SignalMemory;
}

/** The precision with which a peer's silence is timed. */
const TICK_MS = 20;
const CLOSE_DEADLINE_MS = 500;
/** Records are polled once per heartbeat. Rarer polls would make a working service look slow. */
const POLL_INTERVAL_MS_MAX = 500;

export function createMembershipService(options: MembershipServiceOptions): MembershipService {
  const closers: (() => Promise<void> | void)[] = [];
  let linkManager: LinkManager | null = null;
  const close = async (): Promise<void> => {
    for (const step of closers.splice(0).toReversed()) await step();
  };
  return {
    async start() {
      try {
        linkManager = await start(options, closers);
      } catch (error) {
        await close();
        throw error;
      }
    },
    useNetwork: async (config) => linkManager?.use(config),
    close,
  };
}

/**
 * Starts the service. Binds the gRPC socket first, so that a second membership process on this node
 * fails before it can send competing heartbeats.
 */
async function start(
  options: MembershipServiceOptions,
  closers: (() => Promise<void> | void)[],
): Promise<LinkManager> {
  const { config, log, clock } = options;
  const readiness = createReadiness(["beats"]);
  const links = linkNames(config);
  const [keys, bootId, machine, roster] = await Promise.all([
    openHeartbeatKeys({ config, log, clock }),
    readBootId(config.paths.bootId),
    readMachineIdentity({ bootId: config.paths.bootId }),
    readRoster(config.paths).catch(() => null),
  ]);
  closers.push(() => keys.close());
  const version = programVersion();
  const session = randomBytes(8).toString("hex");
  const self = {
    bootId,
    session,
    ...(version === "" ? {} : { version }),
    ...(machine === null ? {} : { machine }),
  };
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
  const { run } = config.paths;
  mkdirSync(run, { recursive: true });
  const signals = openSignals(options);
  closers.push(() => signals?.close());
  const handler = new HeartbeatHandler({
    core,
    nearMisses,
    keys,
    clusterId: config.cluster,
    paths: config.paths,
    known: roster,
    log,
    clock,
    signals,
  });

  const rpc = await serveRpc({
    addresses: [serviceAddress(run, "membership")],
    services: [handler.rpc.service],
    log,
  });
  closers.push(() => rpc.close(CLOSE_DEADLINE_MS));

  const context = {
    config,
    log,
    onPacket: handler.onPacket.bind(handler),
  };
  const linkManager = new LinkManager(handler, context);
  closers.push(() => linkManager.close());
  await linkManager.openUdp();
  handler.start();
  closers.push(() => handler.stop());
  log.info({ session: self.session, links, upMs: Math.round(performance.now()) }, "beating");
  readiness.set("beats", true, "");
  if (config.membership.natsLink) await linkManager.openNats();
  closers.push(() => handler.pause()); // runs first on close, while the links are still open
  return linkManager;
}

/** Returns the shared liveness records, or null if all signals must be messages. */
export function openSignals({
  config,
  log,
  signs,
}: MembershipServiceOptions): LivenessSignals | null {
  if (config.membership.beatIntervalMs > POLL_INTERVAL_MS_MAX) return null;
  if (signs !== undefined) return signalsInMemory(signs);
  return openSignalFiles({ run: config.paths.run, log, creates: true });
}
