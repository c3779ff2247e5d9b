/**
 * Worker entry point that runs the executor and the notifier of quorate-node. See
 * service-thread.ts for the parent side.
 */
import { getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { type QuorateErrorCode, isQuorateError, reasonOf } from "@quorate/core";
import {
  type SignalMemory,
  type LogLevel,
  type QuorateConfig,
  type ServiceLogger,
  compactHeapWhenIdle,
  createLogger,
  systemClock,
} from "@quorate/runtime";
import { createExecutor } from "@quorate/service-executor";
import { createNotifier } from "@quorate/service-notifier";

export type HostedService = "executor" | "notifier";

/**
 * A lifecycle step of a service. `retire` shuts the service down completely while the process keeps
 * running; the executor does not support that step.
 */
export type ServiceStep = "start" | "stopIntake" | "settle" | "close" | "retire";

export type ServiceRequest = { readonly service: HostedService } & (
  | { readonly kind: "create" | "network"; readonly config: QuorateConfig }
  | { readonly kind: "logLevel"; readonly level: LogLevel }
  | { readonly kind: "step"; readonly id: number; readonly step: ServiceStep }
);

export interface StepError {
  readonly message: string;
  /** Null if the error is not a QuorateError, which indicates a bug. */
  readonly code: QuorateErrorCode | null;
}

export interface ServiceReply {
  readonly id: number;
  /** Null if the step succeeded. */
  readonly error: StepError | null;
}

type Hosted = Readonly<Partial<Record<ServiceStep, () => Promise<void>>>> & {
  useNetwork(config: QuorateConfig): Promise<void>;
};

export interface ServiceThreadData {
  readonly signs: SignalMemory;
}

const { signs } = workerData as ServiceThreadData;
const services = new Map<HostedService, Hosted>();
const logs = new Map<HostedService, ServiceLogger>();

// The process may run at a raised scheduling priority. Reset this thread's priority, because agents
// and their daemons inherit it.
if (getPriority() < 0) setPriority(0);

compactHeapWhenIdle();

parentPort?.on("message", (request: ServiceRequest) => {
  const { service } = request;
  switch (request.kind) {
    case "create":
      return void services.set(service, create(service, request.config));
    case "network":
      return void services.get(service)!.useNetwork(request.config);
    case "logLevel":
      return logs.get(service)!.setLevel(request.level);
    case "step":
      return void run(services.get(service)!, request.step, request.id);
  }
});

function create(service: HostedService, config: QuorateConfig): Hosted {
  const log =
    logs.get(service) ?? createLogger({ service, node: config.node, level: config.log.level });
  logs.set(service, log);
  const context = {
    config,
    log,
    clock: systemClock,
    locked: true,
    signs,
  };
  return service === "executor" ? createExecutor(context) : createNotifier(context);
}

async function run(service: Hosted, step: ServiceStep, id: number): Promise<void> {
  let error: StepError | null = null;
  try {
    await service[step]?.();
  } catch (cause) {
    const message = reasonOf(cause);
    error = { message, code: isQuorateError(cause) ? cause.code : null };
  }
  parentPort?.postMessage({ id, error } satisfies ServiceReply);
}
