/** Gives a service its intended share of the CPU on a busy machine. */
import { writeFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import type { Logger } from "../logger.ts";
import { leadsSession } from "../process/process-group.ts";

/** This difference in niceness gives a thread five times the CPU share of another. */
const MAIN_THREAD_LEAD = 7;
const NICENESS_MIN = -20;

/**
 * Applies this process's nice value to its whole session. Linux first divides the CPU between
 * sessions and applies a process's nice value only within its session, so a service at nice -10
 * would otherwise get no more CPU than any single agent. Source: sched(7), "The autogroup feature".
 * Has no effect in a cgroup with its own CPU share. Does nothing if the service was started from a
 * shell, to avoid affecting the shell's session.
 */
export function honourNice(log: Logger): void {
  const nice = getPriority();
  if (nice === 0 || !leadsSession()) return;
  try {
    writeFileSync("/proc/self/autogroup", String(nice));
  } catch (error) {
    log.debug({ error, nice }, "cannot set the autogroup's nice value");
  }
}

/**
 * Lets the calling main thread precede the threads that exist already, such as V8's compilers. On
 * Linux each thread has its own niceness. Does nothing in a service without a raised priority.
 */
export function preferMainThread(log: Logger): void {
  const nice = getPriority();
  try {
    if (nice < 0) setPriority(Math.max(nice - MAIN_THREAD_LEAD, NICENESS_MIN));
  } catch (error) {
    log.debug({ error, nice }, "cannot raise the main thread's priority");
  }
}

/** Gives up the lead that the calling worker thread has inherited from `preferMainThread`. */
export function yieldToMainThread(): void {
  const nice = getPriority();
  if (nice < 0 && process.platform === "linux") setPriority(Math.min(nice + MAIN_THREAD_LEAD, 0));
}
