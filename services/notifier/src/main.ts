/**
 * Entry point of the notifier, which delivers cluster events to people and programs. See
 * service.ts, then `@quorate/notifier`.
 */
import { RestartableService, runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createNotifier } from "./service.ts";

const STOP_DEADLINE_MS = 15_000;

const { config, log, settings } = startService("notifier");
const notifier = new RestartableService({
  config,
  make: (changed) => createNotifier({ config: changed, log, clock: systemClock }),
  start: (service) => service.start(),
  end: (service) => service.retire(),
  useNetwork: (service, changed) => service.useNetwork(changed),
});

await runUntilSignal({
  log,
  settings,
  // No failover waits for the notifier, so it trades speed for memory
  v8Flags: ["--no-turbofan", "--no-maglev", "--optimize-for-size"],
  deadlineMs: STOP_DEADLINE_MS,
  start: () => notifier.current.start(),
  take: (plan) => notifier.take(plan, "notifier"),
  stop: [
    // undelivered events stay in the outbox
    ["stop intake", () => notifier.current.stopIntake()],
    // finish deliveries in progress, to avoid duplicates
    ["settle deliveries", () => notifier.current.settle()],
    ["close", () => notifier.current.close()],
  ],
});
