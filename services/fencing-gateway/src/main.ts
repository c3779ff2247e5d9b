/**
 * Entry point of the fencing-gateway, which powers nodes off for the DC and reports success only if
 * a device confirms it. Read next: service.ts, then @quorate/fencing-gateway.
 */
import { runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createFencingGateway } from "./service.ts";

const STOP_DEADLINE_MS = 20_000;

const { config, log, settings } = startService("fencing-gateway");
const gateway = createFencingGateway({ config, log, clock: systemClock });

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => gateway.start(),
  take: (plan) => gateway.useNetwork(plan.config),
  stop: [
    // refuse new requests, so the DC uses another gateway
    ["stop intake", () => gateway.stopIntake()],
    // record and report the outcome of attempts in progress
    ["settle attempts", () => gateway.settle()],
    ["close", () => gateway.close()],
  ],
});
