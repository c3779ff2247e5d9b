/**
 * Entry point of quorate-node, which runs all of a node's services in one process. See service.ts.
 */
import {
  type Notify,
  notifySystemd,
  rebootThisMachine,
  runUntilSignal,
  startService,
  systemClock,
} from "@quorate/runtime";
import { createNode } from "./service.ts";

const STOP_DEADLINE_MS = 30_000;

const { config, log, settings } = startService("node");
const reboot = (): Promise<void> => rebootThisMachine(config);
// Only the policy-engine sends status updates to systemd, because only the policy-engine knows what
// the node is waiting for.
const { NOTIFY_SOCKET: socket } = process.env;
delete process.env["NOTIFY_SOCKET"];
const notify: Notify = (states) => notifySystemd(states, socket);
const node = createNode({ config, clock: systemClock, reboot, notify });

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  runsRaft: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => node.start(),
  take: (plan) => node.take(plan),
  stop: node.stop,
});
