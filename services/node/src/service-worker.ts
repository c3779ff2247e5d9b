/**
 * One service in a thread of quorate-node. Entry module of the worker; see service-thread.ts for
 * the other end.
 */
import { getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { type QuorateErrorCode, isQuorateError, reasonOf } from "@quorate/core";
import {
  LifeSigns,
  type LogLevel,
  type QuorateConfig,
  createLogger,
  systemClock,
} from "@quorate/runtime";

export type HostedService = "executor" | "notifier";

/** `retire`: all of the end, in a process that goes on. The executor only ends with its process. */
export type ServiceStep = "start" | "stopIntake" | "settle" | "close" | "retire";

/** What the thread is told: a step, how much it is to log, or other addresses. */
export type ServiceRequest =
  | ServiceStep
  | { readonly logLevel: LogLevel }
  | { readonly network: QuorateConfig };

export interface StepError {
  readonly message: string;
  /** Null when the program is wrong. */
  readonly code: QuorateErrorCode | null;
}

export interface ServiceReply {
  readonly step: ServiceStep;
  /** Null when the step was done. */
  readonly error: StepError | null;
}

type Hosted = Readonly<Partial<Record<ServiceStep, () => Promise<void>>>> & {
  useNetwork(config: QuorateConfig): Promise<void>;
};

export interface ServiceThreadData {
  readonly service: HostedService;
  readonly config: QuorateConfig;
  readonly signs: LifeSigns["counts"];
}

const { service: name, config, signs } = workerData as ServiceThreadData;
const log = createLogger({ service: name, node: config.node, level: config.log.level });
const context = {
  config,
  log,
  clock: systemClock,
  locked: true,
  signs: new LifeSigns(signs),
};
/** Loaded only where it runs: a thread has modules of its own. */
const service: Hosted =
  name === "executor"
    ? (await import("@quorate/service-executor")).createExecutor(context)
    : (await import("@quorate/service-notifier")).createNotifier(context);

// What decides may be more urgent than the rest of the machine; agents, and the daemons they start,
// inherit from this thread and must not be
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
