/**
 * A cluster created with `quorate init` and `quorate join` and otherwise left at
 * its defaults. It has a fence device and the group `web` (an address, a file system and nginx).
 */
import { bootCluster } from "../machines/boot-cluster.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const resourceCommands = (serverOperations: string): readonly string[] => [
  `quorate fence create power fence_test_power ip=${TEST_ADDRESS}`,
  `quorate resource create address IPaddr2 ip=${ADDRESS} cidr_netmask=24 --group web`,
  "quorate resource create disk Filesystem device=/dev/sdb directory=/var/www/html fstype=ext4 --group web",
  `quorate resource create server nginx ${serverOperations} --group web`,
  // Keeps the group where a test has put it
  "quorate resource set-meta web resource-stickiness 1",
];

export interface DefaultClusterOptions {
  /** Default: 3. */
  readonly machines?: number;
  /** The number of machines that form the cluster. The others only boot. Default: all. */
  readonly members?: number;
  /** The operations of nginx, as in `quorate resource create`. Default: a monitor every 2 s. */
  readonly serverOperations?: string;
  /** Runs on each machine after its first boot, before Quorate is set up. */
  readonly prepare?: (machine: SystemdMachine) => Promise<void>;
}

/** Resolves when the group runs. Each machine has a data disk that can be stalled. */
export function startDefaultCluster(options: DefaultClusterOptions = {}): Promise<ObservedCluster> {
  const { machines = 3, members = machines, serverOperations = "op monitor interval=2s" } = options;
  const names = Array.from({ length: members }, (_, at) => `node${at + 1}`);
  const configure = async (cluster: ObservedCluster): Promise<void> => {
    for (const machine of cluster.machines.values()) await options.prepare?.(machine);
    const first = cluster.machine("node1");
    const output = await first.must("quorate init --cluster web");
    const [join] = /quorate join \S+ --token \S+/.exec(output) ?? [];
    if (join === undefined) throw new Error(`quorate init printed no join command: ${output}`);
    await Promise.all(names.slice(1).map((name) => cluster.machine(name).must(join)));
    for (const command of resourceCommands(serverOperations)) await first.must(command);
  };
  return bootCluster({ machines, dataDisks: true }, configure, names);
}
