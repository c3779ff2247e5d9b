/**
 * Policy-engine: consensus, the CIB, the outbox, and the DC where it leads. Read next: service.ts,
 * then @quorate/policy-engine.
 */
import { rebootThisMachine, runUntilSignal, startService, systemClock } from "@quorate/runtime";
import { createPolicyEngine } from "./service.ts";

const { config, log, settings } = startService("policy-engine");
const reboot = (): Promise<void> => rebootThisMachine(config);
const policyEngine = createPolicyEngine({ config, log, clock: systemClock, reboot });

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: 10_000,
  start: () => policyEngine.start(),
  take: (plan) => policyEngine.useNetwork(plan.config),
  stop: [
    ["stop intake", () => policyEngine.stopIntake()], // no new calls; the entry under way reaches the disk
    ["close", () => policyEngine.close()], // bus and store last: answers leave through them
  ],
});
