/**
 * Worker entry point that runs one service in a thread of quorate-node. See service-thread.ts for
 * the parent side.
 */
import { getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { type QuorateErrorCode, isQuorateError, reasonOf } from "@quorate/core";
import {
  LivenessSignals,
  type LogLevel,
  type QuorateConfig,
  createLogger,
  systemClock,
} from "@quorate/runtime";

export type HostedService = "executor" | "notifier";

/**
 * A lifecycle step of a service. `retire` shuts the service down completely while the process keeps
 * running; the executor does not support that step.
 */
export type ServiceStep = "start" | "stopIntake" | "settle" | "close" | "retire";

/** A message to the thread: a lifecycle step, a new log level, or new network settings. */
export type ServiceRequest =
  | ServiceStep
  | { readonly logLevel: LogLevel }
  | { readonly network: QuorateConfig };

export interface StepError {
  readonly message: string;
  /** Null if the error is not a QuorateError, which indicates a bug. */
  readonly code: QuorateErrorCode | null;
}

export interface ServiceReply {
  readonly step: ServiceStep;
  /** Null if the step succeeded. */
  readonly error: StepError | null;
}

type Hosted = Readonly<Partial<Record<ServiceStep, () => Promise<void>>>> & {
  useNetwork(config: QuorateConfig): Promise<void>;
};

export interface ServiceThreadData {
  readonly service: HostedService;
  readonly config: QuorateConfig;
  readonly signs: LivenessSignals["counts"];
}

const { service: name, config, signs } = workerData as ServiceThreadData;
const log = createLogger({ service: name, node: config.node, level: config.log.level });
const context = {
  config,
  log,
  clock: systemClock,
  locked: true,
  signs: new LivenessSignals(signs),
};
/** Imported dynamically, so that each thread loads only its own service. */
const service: Hosted =
  name === "executor"
    ? (await import("@quorate/service-executor")).createExecutor(context)
    : (await import("@quorate/service-notifier")).createNotifier(context);

// The process may run at a raised scheduling priority. Reset this thread's priority, because agents
// and their daemons inherit it.
if (getPriority() < 0) setPriority(0);

parentPort?.on("message", (request: ServiceRequest) => {
  if (typeof request === "string") void run(request);
  else if ("logLevel" in request) log.setLevel(request.logLevel);
  else void service.useNetwork(request.network);
});

async function run(step: ServiceStep): Promise<void> {
  let error: StepError | null = null;
  try {
    await service[step]?.();
  } catch (cause) {
    const message = reasonOf(cause);
    error = { message, code: isQuorateError(cause) ? cause.code : null };
  }
  parentPort?.postMessage({ step, error } satisfies ServiceReply);
}
