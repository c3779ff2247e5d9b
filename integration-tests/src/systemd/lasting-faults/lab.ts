/** The cluster of this suite: the default cluster, with a BMC for each machine and a pager. */
import { DEFAULT_SETTINGS, type Settings } from "@quorate/sim";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { until } from "../../testbed/until.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { webGroup } from "../machines/init-and-join.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { type Bmc, startBmc } from "./bmc.ts";

/** The tolerance lies between those that `quorate init` chooses on hardware and in a container. */
export const SETTINGS: Settings = { ...DEFAULT_SETTINGS, pauseToleranceMs: 5_000 };
/** The bounds depend on these timeouts, for which the nginx agent suggests up to a minute. */
const TIMEOUT = `timeout=${SETTINGS.operationTimeoutMs / 1_000}s`;
const SERVER_OPERATIONS = `op monitor interval=2s ${TIMEOUT} op stop ${TIMEOUT}`;
const RESTORE_WAIT = { timeoutMs: 2 * 60_000, pollMs: 300, retryOnError: true };
const SETTLED_MS = 10_000;

export interface Lab {
  readonly cluster: ObservedCluster;
  readonly pager: WebhookSink;
  bmc(node: string): Bmc;
  /** Once a fault is repaired: powers all machines on, and waits until the cluster is healthy. */
  restore(): Promise<void>;
  close(): Promise<void>;
}

export async function startLab(machines: number): Promise<Lab> {
  const cleanups: Cleanups = [];
  const close = (): Promise<void> => runCleanups(cleanups);
  try {
    const cluster = await startSystemdCluster({ machines, commands: webGroup(SERVER_OPERATIONS) });
    cleanups.push(() => cluster.close());
    const pager = await startWebhookSink({ address: TEST_ADDRESS });
    cleanups.push(() => pager.close());
    const bmcs = new Map<string, Bmc>();
    for (const [name, machine] of cluster.machines) {
      const bmc = await startBmc(machine);
      cleanups.push(() => bmc.close());
      bmcs.set(name, bmc);
    }
    await configure(cluster, bmcs, pager);
    await restore(cluster);
    return {
      cluster,
      pager,
      bmc: (node) => bmcs.get(node)!,
      restore: () => restore(cluster),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function configure(
  cluster: ObservedCluster,
  bmcs: ReadonlyMap<string, Bmc>,
  pager: WebhookSink,
): Promise<void> {
  const first = cluster.machine("node1");
  await first.must(`quorate property set pause-tolerance=${SETTINGS.pauseToleranceMs / 1_000}s`);
  for (const [node, { address }] of bmcs) {
    const device = `fence_test_power ip=${address} pcmk_host_list=${node}`;
    await first.must(`quorate fence create bmc-${node} ${device}`);
  }
  await first.must("quorate resource delete power");
  const sinks = `notifier: { sinks: [ { name: pager, kind: webhook, url: "${pager.url}" } ] }`;
  await first.must(`echo '${sinks}' >pager.yaml && quorate notify add pager.yaml`);
  const test = (): Promise<string> => first.must("quorate notify test pager");
  await until("a test page", test, RESTORE_WAIT);
}

async function restore(cluster: ObservedCluster): Promise<void> {
  const machines = [...cluster.machines.values()];
  const isHealthy = async (): Promise<boolean> => {
    // Repeat all steps, because a fencing that was under way may switch a machine off again
    await Promise.all(machines.map((machine) => machine.powerOn()));
    const statuses = await Promise.all(machines.map(({ name }) => cluster.status(name)));
    if (statuses.some(({ votes }) => votes.present < machines.length)) return false;
    await cluster.machine("node1").must(`set -e; quorate resource cleanup web
      quorate wait healthy --timeout 20s`);
    await cluster.settled(SETTLED_MS);
    return true;
  };
  await until("a healthy cluster", isHealthy, RESTORE_WAIT);
}
