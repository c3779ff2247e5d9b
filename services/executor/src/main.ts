/**
 * Executor: runs the resource agents of this node. Read next: service.ts, then @quorate/executor.
 */
import { runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createExecutor } from "./service.ts";

const { config, log, settings } = startService("executor");
const executor = createExecutor({ config, log, clock: systemClock });

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: config.executor.shutdownDeadlineMs,
  start: () => executor.start(),
  take: (plan) => executor.useNetwork(plan.config),
  stop: [
    ["stop intake", () => executor.stopIntake()], // no new commands, no more monitors
    ["settle agents", () => executor.settle()], // an agent that was started gets its result written down
    ["close", () => executor.close()], // bus and store last; resources go on running
  ],
});
