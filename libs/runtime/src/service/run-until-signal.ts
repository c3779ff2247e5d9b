import { flushCompileCache } from "node:module";
import { isatty } from "node:tty";
import { setFlagsFromString } from "node:v8";
import { QUORATE_ERRORS, type QuorateError } from "@quorate/core";
import type { Logger } from "../logger.ts";
import { TimeLimit } from "../time/time-limit.ts";
import { createMemoryLock } from "./memory-lock.ts";
import { honourNice, preferMainThread } from "./cpu-priority.ts";
import { compactHeapWhenIdle, releaseMemoryNow, trimMallocWhenIdle } from "./release-memory.ts";
import { Reloads } from "./reloads.ts";
import type { ServiceSettings, TakeSettings } from "./service-settings.ts";
import { startFailure } from "./start-service.ts";
import { limitV8HelperThreads } from "./v8-helper-threads.ts";

/** Delay before exiting on a store failure. Rapid restarts would only add load to a full disk. */
const STORE_PAUSE_MS = 2_000;

export interface Lifecycle {
  readonly log: Logger;
  /** Time limit for the whole graceful shutdown. */
  readonly deadlineMs: number;
  readonly start: () => Promise<void>;
  /**
   * The shutdown steps, which run in this order on SIGTERM or SIGINT. Each step must be safe to run
   * at any time after `start` has been called.
   */
  readonly stop: ReadonlyArray<readonly [name: string, step: () => Promise<void>]>;
  /**
   * The service's configuration, which SIGHUP reloads. If absent, SIGHUP terminates the process.
   */
  readonly settings?: ServiceSettings;
  /** Applies configuration changes after SIGHUP. By default only the log level can change. */
  readonly take?: TakeSettings;
  /**
   * If true, the program's code is locked in memory. Set it for services whose delays can get the
   * node fenced.
   */
  readonly locksMemory?: boolean;
  /** The main thread then precedes the other threads, because its delays cause elections. */
  readonly runsRaft?: boolean;
  /** If true, the main thread must never pause, so its heap is compacted only before `start`. */
  readonly isRealTime?: boolean;
  /** Set after `start`, because they invalidate cached code. They slow the start of any thread. */
  readonly v8Flags?: readonly string[];
}

/**
 * Runs a service until a signal stops it, then exits: with 0 after a graceful shutdown, otherwise
 * with 1. After a crash the shutdown steps are skipped, so that peers see a lost node and fence it
 * instead of seeing a clean departure. A signal during startup takes effect after startup; a second
 * signal exits immediately. If startup fails because of the configuration, the disk or an address,
 * the process logs one message and exits with the code from docs/reference/errors.md.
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
    // On a terminal, SIGHUP means that the terminal was closed, so stop.
    if (isatty(0)) process.on("SIGHUP", () => onSignal("SIGHUP"));
  });
  const reloads = settings === undefined || isatty(0) ? null : new Reloads(settings, take);

  honourNice(log);
  if (lifecycle.runsRaft === true) preferMainThread(log);
  // Node.js would hold the compiled code in memory, and write it only on exit, never after a crash.
  // A real-time service must be able to restart while its disk is stalled.
  if (lifecycle.isRealTime !== true) flushCompileCache();
  limitV8HelperThreads();
  if (lifecycle.isRealTime === true) releaseMemoryNow();
  else {
    compactHeapWhenIdle();
    trimMallocWhenIdle();
  }
  const lockMemory = lifecycle.locksMemory === true ? createMemoryLock(log) : null;
  lockMemory?.();
  setInterval(() => {}, 2 ** 30); // signal handlers alone do not keep the event loop alive (exit code 13)
  await start().catch((error: unknown) => {
    const failure = startFailure(error);
    if (failure === null) throw error;
    // an expected failure needs no stack trace
    log.fatal({ code: failure.code }, `cannot start: ${failure.message}`);
    if (isOfConfiguration(failure)) settings?.startFailed(failure);
    if (failure.code === "QUORATE_STORE_FAILED") pause(STORE_PAUSE_MS);
    process.exit(QUORATE_ERRORS[failure.code].exit);
  });
  lockMemory?.(); // again, because startup added threads and libraries
  for (const flag of lifecycle.v8Flags ?? []) setFlagsFromString(flag);
  // Do not wait for the configuration to be saved: a slow disk must not delay shutdown.
  void settings?.started().then(() => reloads?.begin());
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
 * True if a retry with the same configuration would also fail. False if the start failed only
 * because the service is already running.
 */
function isOfConfiguration(failure: QuorateError): boolean {
  const { code, details }: Pick<QuorateError, "code"> & Partial<QuorateError> = failure;
  const isAddress = details?.["address"] !== undefined;
  return code === "QUORATE_CONFIG_INVALID" || (code === "QUORATE_EXISTS" && isAddress);
}

/** Blocks the thread, which is harmless because the service did not start. */
function pause(forMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, forMs);
}
