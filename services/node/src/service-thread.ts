/**
 * A service on a thread of its own in quorate-node, so that what it does never delays a decision, a
 * vote or a beat.
 */
import { QuorateError } from "@quorate/core";
import { type LifeSigns, type LogLevel, type QuorateConfig, startWorker } from "@quorate/runtime";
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
   * Runs a step of the service's life in the thread. @throws QuorateError with the code and the
   * words of the service, QUORATE_SPAWN_FAILED without a code.
   */
  run(step: ServiceStep): Promise<void>;
  setLogLevel(level: LogLevel): void;
  /** Other addresses and servers. */
  useNetwork(config: QuorateConfig): Promise<void>;
}

/** It does little at a time. What V8 would take for it by itself, it keeps for ever. */
const YOUNG_MB = 6;

/**
 * A thread that ends by itself ends the process, as a crash of the service in the main thread
 * would.
 */
export function serviceThread(
  service: HostedService,
  config: QuorateConfig,
  signs: LifeSigns,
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
        `the thread of the ${service} ended with code ${code}`,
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
