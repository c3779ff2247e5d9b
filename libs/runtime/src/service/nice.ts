/** How much of a busy machine a service gets. */
import { writeFileSync } from "node:fs";
import { getPriority } from "node:os";
import type { Logger } from "../logger.ts";
import { leadsSession } from "../process/process-group.ts";

/**
 * Makes the niceness of this process count against the whole machine. Linux shares the processor
 * out between sessions first, and heeds niceness only within one: a service at -10 would get no
 * more of it than each single agent does. Source: sched(7), "The autogroup feature". Without effect
 * in a cgroup that has a processor share of its own. A service that somebody started by hand leaves
 * the rest of that session alone.
 */
export function honourNice(log: Logger): void {
  const nice = getPriority();
  if (nice === 0 || !leadsSession()) return;
  try {
    writeFileSync("/proc/self/autogroup", String(nice));
  } catch (error) {
    log.debug({ error, nice }, "niceness counts within this process only");
  }
}
