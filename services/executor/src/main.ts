/**
 * Entry point of the executor, which runs this node's resource agents. See service.ts, then
 * `@quorate/executor`.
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
    ["settle agents", () => executor.settle()], // store the results of running agents
    ["close", () => executor.close()], // close the bus and the store; resources keep running
  ],
});
