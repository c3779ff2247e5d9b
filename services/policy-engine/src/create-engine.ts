/** Creates the pure engine from the node's configuration and a random seed. */
import { createHash, randomBytes, randomInt } from "node:crypto";
import { availableParallelism } from "node:os";
import { emptyCib } from "@quorate/cib";
import { Engine, type EngineConfig, type EngineStored } from "@quorate/policy-engine";
import { type Clock, type QuorateConfig, configHash, witnessesOf } from "@quorate/runtime";
import { logCodec } from "./store/log-codec.ts";

/** Timings that are not configurable. */
const FIXED = {
  campaignStaggerMs: 60,
  helloIntervalMs: 200,
  requestTimeoutMs: 10_000,
  noQuorumGraceMs: 10_000,
  bootstrapListenMs: 3_000,
  admitProgressMs: 2_000,
} as const;

/** With slower heartbeats, liveness signals and reports are too rare for idle mode. */
const IDLE_BEAT_INTERVAL_MS_MAX = 250;

export interface EngineOptions {
  readonly config: QuorateConfig;
  readonly initialCib: string | null;
  readonly stored: EngineStored;
  readonly clock: Clock;
}

export function createEngine({ config, initialCib, stored, clock }: EngineOptions): Engine {
  return new Engine({
    config: engineConfig(config, initialCib),
    codec: logCodec,
    stored,
    emptyCib: emptyCib(),
    seed: randomInt(2 ** 31),
    hash: (text) => createHash("sha256").update(text).digest("hex").slice(0, 32),
    time: { nowMs: clock.nowMs(), wallMs: clock.wallMs() },
  });
}

function engineConfig(config: QuorateConfig, initialCib: string | null): EngineConfig {
  const { policyEngine, membership } = config;
  return {
    ...FIXED,
    cluster: config.cluster,
    node: config.node,
    session: randomBytes(8).toString("hex"),
    voters: config.nodes.map(({ name }) => name),
    witnesses: witnessesOf(config),
    configHash: configHash(config),
    electionTicks: policyEngine.electionTicks,
    heartbeatTicks: policyEngine.heartbeatTicks,
    tickMs: policyEngine.tickMs,
    claimTimeoutMs: policyEngine.claimTimeoutMs,
    hasWatchdog: config.watchdog.device !== null,
    idleMode: allowsIdleMode(config),
    nodeActionLimit: 2 * availableParallelism(),
    initialDeadTimeMs: policyEngine.initialDeadTimeMs,
    commandDeadTimeMs: membership.commandDeadTimeMs,
    deadTimeMs: membership.deadTimeMs,
    beatIntervalMs: membership.beatIntervalMs,
    initialCib,
  };
}

/** Nodes enter idle mode up to a heartbeat interval apart, which must not cause an election. */
function allowsIdleMode({ policyEngine, membership }: QuorateConfig): boolean {
  const { idleMode, electionTicks, tickMs } = policyEngine;
  const intervalMsMax = Math.min((electionTicks * tickMs) / 4, IDLE_BEAT_INTERVAL_MS_MAX);
  return idleMode && membership.beatIntervalMs <= intervalMsMax;
}
