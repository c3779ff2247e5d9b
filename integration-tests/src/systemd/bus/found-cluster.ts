/** Creates a cluster on machines that have the Debian package. */
import { TEST_ADDRESS } from "../machines/network.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { CLUSTER } from "./inspect-bus.ts";

/** Runs `quorate init` on node1, adds a fence device, and lets all others join at once. */
export async function foundCluster(cluster: ObservedCluster): Promise<void> {
  const first = cluster.machine("node1");
  const output = await first.must(`quorate init --cluster ${CLUSTER}`);
  const [join = "false"] = /quorate join \S+ --token \S+/.exec(output) ?? [];
  await first.must(`quorate fence create power fence_test_power ip=${TEST_ADDRESS}`);
  const others = [...cluster.machines.values()].filter((machine) => machine !== first);
  await Promise.all(others.map((machine) => machine.must(join)));
  await cluster.settled();
}
