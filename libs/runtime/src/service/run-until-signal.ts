import { isatty } from "node:tty";
import { QUORATE_ERRORS, type QuorateError } from "@quorate/core";
import type { Logger } from "../logger.ts";
import { TimeLimit } from "../time-limit.ts";
import { createMemoryLock } from "./memory-lock.ts";
import { honourNice } from "./nice.ts";
import { Reloads } from "./reloads.ts";
import type { ServiceSettings, TakeSettings } from "./service-settings.ts";
import { startFailure } from "./start-service.ts";

/** Who is started again at once would only load a machine whose disk is full. */
const STORE_PAUSE_MS = 2_000;

export interface Lifecycle {
  readonly log: Logger;
  /** Bound of the whole orderly stop. */
  readonly deadlineMs: number;
  readonly start: () => Promise<void>;
  /**
   * Steps run in this order on SIGTERM or SIGINT. Each must be safe to call once start() has been
   * called.
   */
  readonly stop: ReadonlyArray<readonly [name: string, step: () => Promise<void>]>;
  /** Absent: SIGHUP ends the process. */
  readonly settings?: ServiceSettings;
  /** On SIGHUP, for what has changed. Default: only the level of the log can change. */
  readonly take?: TakeSettings;
  /** Keeps the program in memory. For services whose delays can get the node fenced. */
  readonly locksMemory?: boolean;
}

/**
 * Runs a service until a signal asks it to stop, then exits: 0 after an orderly stop, 1 otherwise.
 * A crash is never turned into an orderly leave: peers must see a lost node and fence it. A signal
 * that comes during the start stops the service after the start. A second signal exits at once. A
 * start that fails because of the configuration, the disk or an address ends with one message and
 * the exit code of docs/errors.md.
 */
export async function runUntilSignal(lifecycle: Lifecycle): Promise<never> {
  const { log, deadlineMs, start, stop, settings, take = takeNothing } = lifecycle;
  const crash = (error: unknown, message: string): never => {
    log.fatal({ error }, message);
    process.exit(1);
  };
  process.on("uncaughtException", (error) => crash(error, "uncaught exception"));
  process.on("unhandledRejection", (error) => crash(error, "unhandled rejection"));
  const stopping = new Promise<string>((resolve) => {
    let signals = 0;
    const onSignal = (name: string): void => {
      signals += 1;
      if (signals > 1) crash(null, `second signal ${name}`);
      resolve(name);
    };
    for (const name of ["SIGTERM", "SIGINT"] as const) process.on(name, () => onSignal(name));
    // Whoever closes the terminal of a service wants it to end
    if (isatty(0)) process.on("SIGHUP", () => onSignal("SIGHUP"));
  });
  const reloads = settings === undefined || isatty(0) ? null : new Reloads(settings, take);

  honourNice(log);
  const lockMemory = lifecycle.locksMemory === true ? createMemoryLock(log) : null;
  lockMemory?.();
  setInterval(() => {}, 2 ** 30); // signal handlers alone do not keep the event loop alive (exit code 13)
  await start().catch((error: unknown) => {
    const failure = startFailure(error);
    if (failure === null) throw error;
    log.fatal({ code: failure.code }, `cannot start: ${failure.message}`); // it says all: no stack
    if (isOfConfiguration(failure)) settings?.startFailed(failure);
    if (failure.code === "QUORATE_STORE_FAILED") pause(STORE_PAUSE_MS);
    process.exit(QUORATE_ERRORS[failure.code].exit);
  });
  lockMemory?.(); // the start has added threads and libraries
  void settings?.started().then(() => reloads?.begin()); // a slow disk must not delay the stop
  log.info({ signal: await stopping }, "stopping");
  const onExpiry = (): void => crash(null, `stop took longer than ${deadlineMs} ms`);
  const limit = new TimeLimit(deadlineMs, { onExpiry });
  await reloads?.end();
  for (const [name, run] of stop) {
    await run();
    log.info({ step: name }, "stopped");
  }
  limit.cancel();
  process.exit(0);
}

const takeNothing: TakeSettings = async () => {};

/**
 * Another start with the same configuration would fail too; a second instance is no such reason.
 */
function isOfConfiguration(failure: QuorateError): boolean {
  const { code, details }: Pick<QuorateError, "code"> & Partial<QuorateError> = failure;
  const isAddress = details?.["address"] !== undefined;
  return code === "QUORATE_CONFIG_INVALID" || (code === "QUORATE_EXISTS" && isAddress);
}

/** Nothing else is done meanwhile: the service did not start. */
function pause(forMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, forMs);
}
