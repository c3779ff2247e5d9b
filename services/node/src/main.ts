/**
 * Entry point of quorate-node, which runs all of a node's services in one process. See service.ts.
 */
import {
  type Notify,
  compactHeapWhenIdle,
  limitV8HelperThreads,
  notifySystemd,
  rebootThisMachine,
  runUntilSignal,
  startService,
  systemClock,
  trimMallocWhenIdle,
} from "@quorate/runtime";
import { createNode } from "./service.ts";

const STOP_DEADLINE_MS = 30_000;

limitV8HelperThreads();
const { config, log, settings } = startService("node");
const reboot = (): Promise<void> => rebootThisMachine(config);
// Only the policy-engine sends status updates to systemd, because only the policy-engine knows what
// the node is waiting for.
const { NOTIFY_SOCKET: socket } = process.env;
delete process.env["NOTIFY_SOCKET"];
const notify: Notify = (states) => notifySystemd(states, socket);
const node = createNode({ config, clock: systemClock, reboot, notify });
compactHeapWhenIdle();
trimMallocWhenIdle();

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => node.start(),
  take: (plan) => node.take(plan),
  stop: node.stop,
});
