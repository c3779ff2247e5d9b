/**
 * Entry point of the policy-engine, which runs Raft, the CIB, the outbox and, on the leader, the
 * DC. Read next: service.ts, then @quorate/policy-engine.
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
  runsRaft: true,
  deadlineMs: 10_000,
  start: () => policyEngine.start(),
  take: (plan) => policyEngine.useNetwork(plan.config),
  stop: [
    // Refuse new calls, and finish the log write in progress
    ["stop intake", () => policyEngine.stopIntake()],
    // close the bus and the store last, because replies still need both
    ["close", () => policyEngine.close()],
  ],
});
