/** Membership: who is there. Read next: service.ts, then @quorate/membership. */
import { setPriority } from "node:os";
import { RestartableService, runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createMembershipService } from "./service.ts";

const STOP_DEADLINE_MS = 5_000;
/**
 * Beats must not wait for whoever else is busy. Real-time scheduling (SCHED_RR) is for the systemd
 * unit: Node cannot ask for it.
 */
const PRIORITY = -20;

const { config, log, settings } = startService("membership");
const membership = new RestartableService({
  config,
  make: (changed) => createMembershipService({ config: changed, log, clock: systemClock }),
  start: (service) => service.start(),
  end: (service) => service.close(), // the peers wait, as for any restart
  useNetwork: (service, changed) => service.useNetwork(changed),
});

try {
  setPriority(PRIORITY);
} catch (error) {
  log.debug({ error }, "priority stays as it is");
}

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => membership.current.start(),
  take: (plan) => membership.take(plan, "membership"),
  stop: [["close", () => membership.current.close()]], // no leave: a restart of this daemon is not a leave of the node
});
