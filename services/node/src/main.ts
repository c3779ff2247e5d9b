/**
 * quorate-node: all services of a node in one process. Read next: service.ts, then each service's
 * own.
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
// The policy-engine speaks for all: it starts last, and knows what this node waits for
const { NOTIFY_SOCKET: socket } = process.env;
delete process.env["NOTIFY_SOCKET"];
const notify: Notify = (states) => notifySystemd(states, socket);
const node = createNode({ config, clock: systemClock, reboot, notify });

await runUntilSignal({
  log,
  settings,
  locksMemory: true,
  deadlineMs: STOP_DEADLINE_MS,
  start: () => node.start(),
  take: (plan) => node.take(plan),
  stop: node.stop,
});
