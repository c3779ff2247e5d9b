/** Startup, step 3: connects the policy loop to the disk, the bus and the other local services. */
import { type EngineInput, type PersistEffect, PolicyLoop } from "@quorate/policy-engine";
import type { Written } from "@quorate/core";
import { LivenessLink, systemTimers } from "@quorate/runtime";
import type { FallbackRoutes } from "../bus/fallback-routes.ts";
import type { NodeMetrics, NodeMetricsOptions } from "../metrics/node-metrics.ts";
import { createLocalServices } from "../node/local-services.ts";
import { createNodePort } from "../bus/peer-requests.ts";
import { rebootMachine } from "../node/reboot-machine.ts";
import { createSchedulerClient } from "../scheduler/scheduler-client.ts";
import { startProxyHeartbeats } from "../node/proxy-heartbeats.ts";
import type { StartOptions } from "./start-options.ts";
import type { Storage } from "./open-storage.ts";
import type { BusConnection } from "./connect-bus.ts";

export interface LoopParts extends Storage, BusConnection {
  readonly nodePort: Parameters<typeof createNodePort>[0] & {
    readonly fallbackRoutes: FallbackRoutes;
  };
  readonly scheduler: ReturnType<typeof createSchedulerClient>;
  readonly onReport: Parameters<typeof createLocalServices>[0]["onReport"];
  /** Called when the Raft status changes. */
  readonly onStatus: () => void;
}

export interface ConnectedLoop {
  readonly loop: PolicyLoop;
  readonly localServices: ReturnType<typeof createLocalServices>;
  readonly metrics: NodeMetrics | null;
}

export async function createLoop(options: StartOptions, parts: LoopParts): Promise<ConnectedLoop> {
  const { config, clock, log, reboot, signs, onFailure, onRestartRequest, shutdown } = options;
  const { engine, logStore, roster, restoredIndex, ring } = parts;
  const { nodePort, scheduler, onReport, onStatus } = parts;
  const post = (input: EngineInput): void => loop.post(input);
  const { run } = config.paths;
  const liveness = new LivenessLink({ service: "policyEngine", run, memory: signs, log });
  const localServices = createLocalServices({
    config,
    log,
    proxy: startProxyHeartbeats({
      config,
      bus: { publish: (subject, payload) => nodePort.fallbackRoutes.broadcast(subject, payload) },
      seal: ring,
      clock,
      log,
      liveness,
      onDownWhileIdle: () => post({ kind: "membershipDown" }),
    }),
    liveness,
    onReport,
    post,
    diskWaitMs: () => loop.diskWaitMs,
    isIdle: () => engine.idleMode.isIdle,
  });
  shutdown.on("local services", () => localServices.close());
  const save = (effect: PersistEffect, written: Written): void =>
    logStore.log.save(effect, written);
  const metrics = await loadMetrics({ config, engine, save, clock, log });
  const loop: PolicyLoop = new PolicyLoop(
    {
      engine,
      tickMs: config.policyEngine.tickMs,
      restoredIndex,
      ...(metrics === null ? {} : { stepper: metrics.measured.stepper }),
    },
    {
      timers: systemTimers(clock),
      soon: (begin) => void setImmediate(begin),
      log,
      store: {
        save: metrics?.measured.save ?? save,
        keep: (snapshot, onKept) =>
          void logStore.keep(snapshot).then(
            (isStored) => onKept(null, isStored),
            (error: unknown) => onKept(error, false),
          ),
      },
      roster,
      nodes: createNodePort(nodePort),
      seed: (members) => localServices.seed(members),
      executeLocal: (request) => localServices.executeLocal(request),
      schedule: ({ token, cib, wallMs, about = null }) => scheduler.ask(token, cib, wallMs, about),
      reboot: (why) => void rebootMachine({ reboot, why, log }),
      onStatus,
      onIdleChange: () => localServices.reportProgress(),
      beginAgain: onRestartRequest,
      onCrash: onFailure,
    },
  );
  shutdown.on("policy loop", () => new Promise<void>((resolve) => loop.stop(resolve)));
  return { loop, localServices, metrics };
}

/** Loads the metrics library only if metrics are enabled. */
async function loadMetrics(
  parts: Omit<NodeMetricsOptions, "address">,
): Promise<NodeMetrics | null> {
  const { listen: address } = parts.config.metrics;
  if (address === null) return null;
  const { createNodeMetrics } = await import("../metrics/node-metrics.ts");
  return createNodeMetrics({ ...parts, address });
}
