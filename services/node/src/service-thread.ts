/**
 * Runs a service in its own thread of quorate-node, so that the service cannot delay scheduling
 * decisions, Raft votes or heartbeats.
 */
import { QuorateError } from "@quorate/core";
import {
  type LivenessSignals,
  type LogLevel,
  type QuorateConfig,
  startWorker,
} from "@quorate/runtime";
import type {
  HostedService,
  ServiceReply,
  ServiceRequest,
  ServiceStep,
  ServiceThreadData,
  StepError,
} from "./service-worker.ts";

export interface ServiceThread {
  /**
   * Runs a lifecycle step in the thread.
   * @throws QuorateError with the service's code and message, or QUORATE_SPAWN_FAILED if the error
   *   had no code.
   */
  run(step: ServiceStep): Promise<void>;
  setLogLevel(level: LogLevel): void;
  /** Applies changed node addresses and NATS servers. */
  useNetwork(config: QuorateConfig): Promise<void>;
}

/**
 * Size of V8's young generation for a service thread. The services need little memory, and with the
 * larger default V8 would never release what it allocates.
 */
const YOUNG_MB = 6;

/**
 * Starts a service in a worker thread. If the thread exits unexpectedly, the whole process crashes,
 * as it would if the service ran in the main thread.
 */
export function serviceThread(
  service: HostedService,
  config: QuorateConfig,
  signs: LivenessSignals,
): ServiceThread {
  const waiting = new Map<ServiceStep, (error: StepError | null) => void>();
  const own = import.meta.url;
  const worker = startWorker<ServiceRequest, ServiceReply>({
    url: new URL(`./service-worker${own.endsWith(".ts") ? ".ts" : ".js"}`, own),
    name: service,
    youngMb: YOUNG_MB,
    data: { service, config, signs: signs.counts } satisfies ServiceThreadData,
    onMessage: ({ step, error }) => {
      waiting.get(step)?.(error);
      waiting.delete(step);
    },
    onExit: ({ code, error }) => {
      throw new QuorateError(
        "QUORATE_SPAWN_FAILED",
        `the ${service} thread exited with code ${code}`,
        { cause: error },
      );
    },
  });
  return {
    setLogLevel: (logLevel) => worker.post({ logLevel }),
    useNetwork: async (changed) => worker.post({ network: changed }),
    async run(step) {
      const done = new Promise<StepError | null>((resolve) => waiting.set(step, resolve));
      worker.post(step);
      const error = await done;
      if (error !== null)
        throw new QuorateError(
          error.code ?? "QUORATE_SPAWN_FAILED",
          `${service}: ${error.message}`,
        );
      if (step === "close" || step === "retire") await worker.terminate();
    },
  };
}
