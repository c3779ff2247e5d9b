/** Sets up a cluster with the commands that an administrator types. */
import type { SystemdMachine } from "./machine.ts";
import { TEST_ADDRESS } from "./network.ts";
import { ADDRESS } from "./node-config-files.ts";

/** Creates the cluster on the first machine, and its fence device. The others join at once. */
export async function initAndJoin([first, ...others]: readonly SystemdMachine[]): Promise<void> {
  if (first === undefined) throw new Error("a cluster needs at least one machine");
  const output = await first.must("quorate init --cluster web");
  const [join] = /quorate join \S+ --token \S+/.exec(output) ?? [];
  if (join === undefined) throw new Error(`quorate init printed no join command: ${output}`);
  await Promise.all(others.map((machine) => machine.must(join)));
  await first.must(`quorate fence create power fence_test_power ip=${TEST_ADDRESS}`);
}

/** Returns the commands that create the group `web`: an address, a file system and nginx. */
export function webGroup(serverOperations = "op monitor interval=2s"): readonly string[] {
  return [
    `quorate resource create address IPaddr2 ip=${ADDRESS} cidr_netmask=24 --group web`,
    "quorate resource create disk Filesystem device=/dev/sdb directory=/var/www/html fstype=ext4 --group web",
    `quorate resource create server nginx ${serverOperations} --group web`,
    // Keeps the group where a test has put it
    "quorate resource set-meta web resource-stickiness 1",
  ];
}
