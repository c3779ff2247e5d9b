/**
 * The policy engine service: the Raft log, the CIB, the outbox, and on the leader the DC.
 * Read next: startup/start-policy-engine.ts, then policy-loop.ts in @quorate/policy-engine.
 */
import { type Logger, type QuorateConfig, type ServiceLock, lockService } from "@quorate/runtime";
import { LiveConfig } from "./node/live-config.ts";
import { createSupervisor } from "./supervisor.ts";
import { Shutdown } from "./startup/shutdown.ts";
import type { PolicyEngineOptions } from "./startup/start-options.ts";
import { startPolicyEngine } from "./startup/start-policy-engine.ts";

export interface PolicyEngine {
  start(): Promise<void>;
  /** Applies changed addresses, nodes and servers. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** Refuses new calls, and finishes the work in progress. */
  stopIntake(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Creates the policy-engine service. The service takes its lock before anything else, because two
 * processes voting from one store could elect two leaders. The lock is held across in-process
 * restarts.
 */
export function createPolicyEngine(options: PolicyEngineOptions): PolicyEngine {
  const { config, log, locked } = options;
  const live = new LiveConfig(config);
  let lock: ServiceLock | null = null;
  const supervisor = createSupervisor({
    log,
    clock: options.clock,
    crash: (error) => crash(log, error),
    begin(ends) {
      const shutdown = new Shutdown();
      const start = { ...options, ...ends, config: live.present, live, shutdown };
      return {
        start: () => startPolicyEngine(start),
        stopIntake: () => shutdown.stopIntake(),
        close: () => shutdown.close(),
      };
    },
  });
  return {
    useNetwork: async (changed) => live.use(changed),
    start: async () => {
      if (locked !== true) lock = await lockService({ service: "policy-engine", config, log });
      await supervisor.start();
    },
    stopIntake: () => supervisor.stopIntake(),
    close: async () => {
      await supervisor.close();
      lock?.release();
    },
  };
}

/** Exits without a clean shutdown, so that peers see a failure. */
function crash(log: Logger, error: unknown): never {
  log.fatal({ error }, "fatal error; the policy-engine is exiting");
  process.exit(1);
}
