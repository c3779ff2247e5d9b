/** Injects the faults. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { setForwarding } from "../../systemd/machines/network.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import type { Outlet } from "../../systemd/machines/power-switch.ts";
import { type Fault, type ResourceFault, isResourceFault } from "./rows.ts";
import { MOUNT_POINT } from "./site.ts";

const run = promisify(execFile);
const REPLAY_PROGRAM = join(import.meta.dirname, "../../../../libs/fixtures/src/replay-crash.ts");
const REPLAY_TIMEOUT_MS = 10_000;
/** Netconsole sends to the port of the heartbeats. */
const HEARTBEAT_PORT = "7694";
const COMMANDS: Readonly<Record<ResourceFault, string>> = {
  daemon: "read pid < /run/nginx.pid && kill -KILL -- -$pid",
  "main-process": "read pid < /run/nginx.pid && kill -KILL $pid && echo $pid > /run/killed.pid",
  address: `ip address del ${ADDRESS}/24 dev eth0`,
  mount: `umount --lazy ${MOUNT_POINT}`,
};

export interface Target {
  readonly machine: SystemdMachine;
  readonly outlet: Outlet;
  readonly peers: readonly SystemdMachine[];
}

/** Injects the fault, and then calls `observe` with the wall-clock time at which it began. */
export async function duringFault(
  fault: Fault,
  { machine, outlet, peers }: Target,
  observe: (faultMs: number) => Promise<void>,
): Promise<void> {
  if (isResourceFault(fault)) {
    const seconds = await machine.must(`echo $EPOCHREALTIME; ${COMMANDS[fault]}`);
    await observe(Math.floor(Number(seconds) * 1_000));
    // Workers that are left would keep the port in later trials
    if (fault === "main-process") await machine.run("kill -KILL -- -$(cat /run/killed.pid)");
    return;
  }
  const faultMs = Date.now();
  await machine.pauseDuring(async () => {
    if (fault === "panic") await replayPanic(machine, peers);
    // The machines share the host's kernel, which would still answer for this one, or reset its
    // connections. A dead machine is silent.
    await setForwarding(machine.name, false);
    if (fault === "power-loss") await outlet.powerCut();
    if (fault === "cord") await machine.powerCut();
    try {
      await observe(faultMs);
    } finally {
      await machine.powerCut(); // if the fencing failed
    }
  });
}

/** The machines have no kernel of their own, so the last lines of a real one are replayed. */
async function replayPanic(from: SystemdMachine, to: readonly SystemdMachine[]): Promise<void> {
  const network = `--net=${join(from.root, "proc/1/ns/net")}`;
  const words = ["panic", from.address, HEARTBEAT_PORT, ...to.map(({ address }) => address)];
  const command = [network, process.execPath, REPLAY_PROGRAM, ...words];
  await run("nsenter", command, { timeout: REPLAY_TIMEOUT_MS });
}
