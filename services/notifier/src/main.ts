/**
 * Notifier: tells people and programs what happened in the cluster. Read next: service.ts, then
 * @quorate/notifier.
 */
import { Renewable, runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createNotifier } from "./service.ts";

const STOP_DEADLINE_MS = 15_000;

const { config, log, settings } = startService("notifier");
const notifier = new Renewable({
  config,
  make: (changed) => createNotifier({ config: changed, log, clock: systemClock }),
  start: (service) => service.start(),
  end: (service) => service.retire(),
  useNetwork: (service, changed) => service.useNetwork(changed),
});

await runUntilSignal({
  log,
  settings,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => notifier.current.start(),
  take: (plan) => notifier.take(plan, "notifier"),
  stop: [
    ["stop intake", () => notifier.current.stopIntake()], // the outbox keeps what is not delivered
    ["settle deliveries", () => notifier.current.settle()], // what is on its way need not be sent twice
    ["close", () => notifier.current.close()],
  ],
});
