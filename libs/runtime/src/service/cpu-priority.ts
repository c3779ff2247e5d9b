/** Gives a service its intended share of the CPU on a busy machine. */
import { writeFileSync } from "node:fs";
import { getPriority } from "node:os";
import type { Logger } from "../logger.ts";
import { leadsSession } from "../process/process-group.ts";

/**
 * Makes this process's nice value apply machine-wide. Linux first divides the CPU between sessions
 * and applies nice only within each, so a service at -10 would get no more than any single agent.
 * Source: sched(7), "The autogroup feature". Has no effect in a cgroup with its own CPU share. Does
 * nothing if the service was started from a shell, to avoid affecting that session.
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
