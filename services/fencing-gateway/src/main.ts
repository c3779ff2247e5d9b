/**
 * Fencing-gateway: switches nodes off for the DC and says only what the devices confirmed. Read
 * next: service.ts, then @quorate/fencing-gateway.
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
    ["stop intake", () => gateway.stopIntake()], // new requests are refused: another gateway is asked
    ["settle attempts", () => gateway.settle()], // an off that was begun gets its outcome recorded and answered
    ["close", () => gateway.close()],
  ],
});
