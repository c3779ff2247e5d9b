/** Gives a service its intended share of the CPU on a busy machine. */
import { writeFileSync } from "node:fs";
import { getPriority } from "node:os";
import type { Logger } from "../logger.ts";
import { leadsSession } from "../process/process-group.ts";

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
