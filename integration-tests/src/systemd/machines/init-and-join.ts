/** Sets up a cluster with the commands that an administrator types. */
import type { MachineShell } from "./shell.ts";
import { TEST_ADDRESS } from "./network.ts";
import { ADDRESS } from "./node-config-files.ts";

export const CREATE_FENCE_DEVICE: string = `quorate fence create power fence_test_power ip=${TEST_ADDRESS}`;

export interface JoinOptions {
  /** Options of `quorate init` only. */
  readonly initOptions?: string;
  /** Options of both `quorate init` and `quorate join`. */
  readonly nodeOptions?: string;
  /** A command for the first machine while it is the only node. */
  readonly beforeJoin?: string;
}

/** Creates the cluster `web` on the first machine. The others join at once. */
export async function initAndJoin(
  [first, ...others]: readonly MachineShell[],
  { initOptions = "", nodeOptions = "", beforeJoin }: JoinOptions = {},
): Promise<void> {
  if (first === undefined) throw new Error("a cluster needs at least one machine");
  const init = `quorate init --cluster web ${initOptions} ${nodeOptions}`;
  const join = joinCommand(await first.must(init));
  if (beforeJoin !== undefined) await first.must(beforeJoin);
  await Promise.all(others.map((machine) => machine.must(`${join} ${nodeOptions}`)));
}

/** Extracts the join command from the output of `quorate init` or `quorate token`. */
export function joinCommand(output: string): string {
  const [command] = /quorate join \S+ --token \S+/.exec(output) ?? [];
  if (command === undefined) throw new Error(`no join command in: ${output}`);
  return command;
}

/** Returns the commands that create the group `web`: an address, a file system and nginx. */
export function webGroup(serverOperations = "op monitor interval=2s"): readonly string[] {
  return [
    `quorate resource create address ocf:heartbeat:IPaddr2 ip=${ADDRESS} cidr_netmask=24 --group web`,
    "quorate resource create disk ocf:heartbeat:Filesystem device=/dev/sdb directory=/var/www/html fstype=ext4 --group web",
    `quorate resource create server nginx ${serverOperations} --group web`,
    // Keeps the group where a test has put it
    "quorate resource set-meta web resource-stickiness 1",
  ];
}
