/**
 * Runs the executor and the notifier in a worker thread of quorate-node, so that they cannot delay
 * scheduling decisions, Raft votes or heartbeats. They share the thread, because each thread needs
 * its own copy of Node.js, gRPC and NATS.
 */
import { QuorateError } from "@quorate/core";
import {
  type SignalMemory,
  type LogLevel,
  type QuorateConfig,
  type WorkerHandle,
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

export interface ServiceHandle {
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
 * Size of V8's young generation for the thread. The services need little memory, and with the
 * larger default V8 would never release what it allocates.
 */
const YOUNG_MB = 6;

/** If the thread exits unexpectedly, the whole process crashes, as it would in the main thread. */
export class ServiceThread {
  readonly #worker: WorkerHandle<ServiceRequest>;
  readonly #waiting = new Map<number, (error: StepError | null) => void>();
  #lastId = 0;

  constructor(signs: SignalMemory) {
    const own = import.meta.url;
    this.#worker = startWorker<ServiceRequest, ServiceReply>({
      url: new URL(`./service-worker${own.endsWith(".ts") ? ".ts" : ".js"}`, own),
      name: "executor",
      youngMb: YOUNG_MB,
      data: { signs } satisfies ServiceThreadData,
      onMessage: ({ id, error }) => {
        this.#waiting.get(id)?.(error);
        this.#waiting.delete(id);
      },
      onExit: ({ code, error }) => {
        const message = `the thread of the executor and the notifier exited with code ${code}`;
        throw new QuorateError("QUORATE_SPAWN_FAILED", message, { cause: error });
      },
    });
  }

  /** Creates a service in the thread. An earlier instance of it must have been retired. */
  create(service: HostedService, config: QuorateConfig): ServiceHandle {
    const worker = this.#worker;
    worker.post({ service, kind: "create", config });
    return {
      setLogLevel: (level) => worker.post({ service, kind: "logLevel", level }),
      useNetwork: async (changed) => worker.post({ service, kind: "network", config: changed }),
      run: (step) => this.#run(service, step),
    };
  }

  terminate(): Promise<void> {
    return this.#worker.terminate();
  }

  async #run(service: HostedService, step: ServiceStep): Promise<void> {
    this.#lastId += 1;
    const id = this.#lastId;
    const done = new Promise<StepError | null>((resolve) => this.#waiting.set(id, resolve));
    this.#worker.post({ service, kind: "step", id, step });
    const error = await done;
    if (error !== null)
      throw new QuorateError(error.code ?? "QUORATE_SPAWN_FAILED", `${service}: ${error.message}`);
  }
}
