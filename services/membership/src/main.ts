/**
 * Entry point of the membership service, which detects which nodes are reachable. Read next:
 * service.ts, then @quorate/membership.
 */
import { setPriority } from "node:os";
import { RestartableService, runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createMembershipService } from "./service.ts";

const STOP_DEADLINE_MS = 5_000;
/**
 * Highest priority, so that busy processes do not delay heartbeats. Node.js cannot request
 * real-time scheduling (SCHED_RR); bin/quorate-membership sets that.
 */
const PRIORITY = -20;

const { config, log, settings } = startService("membership");
const membership = new RestartableService({
  config,
  make: (changed) => createMembershipService({ config: changed, log, clock: systemClock }),
  start: (service) => service.start(),
  end: (service) => service.close(), // no leave is announced, so peers wait as during any restart
  useNetwork: (service, changed) => service.useNetwork(changed),
});

try {
  setPriority(PRIORITY);
} catch (error) {
  log.debug({ error }, "could not raise the scheduling priority");
}

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  isRealTime: true,
  v8Flags: ["--no-turbofan"], // saves memory; Maglev still optimizes the hot code
  deadlineMs: STOP_DEADLINE_MS,
  start: () => membership.current.start(),
  take: (plan) => membership.take(plan, "membership"),
  // restarting this daemon does not make the node leave
  stop: [["close", () => membership.current.close()]],
});
