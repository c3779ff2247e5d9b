/** Sets Quorate up as its guide does, with `quorate init` and `quorate join`, and observes it. */
import { initAndJoin } from "../../systemd/machines/init-and-join.ts";
import type { ObservedCluster } from "../../systemd/machines/observed-cluster.ts";
import { until } from "../../testbed/until.ts";
import { type Manager, type Roles, type Site, WAIT } from "./manager.ts";

/** `nodeOptions` are passed to both `quorate init` and `quorate join`. */
export async function startQuorate(
  cluster: ObservedCluster,
  { toleranceMs, resources }: Site,
  nodeOptions = "",
): Promise<Manager> {
  const machines = [...cluster.machines.values()];
  const quorate = async (words: string): Promise<void> => {
    await machines[0]!.must(`quorate ${words}`);
  };
  const initOptions = `--pause-tolerance ${toleranceMs / 1_000}s`;
  await initAndJoin(machines, { initOptions, nodeOptions });
  for (const definition of resources) await quorate(`resource create ${definition}`);
  await quorate("configure rsc_defaults resource-stickiness=1");

  async function settle(): Promise<Roles> {
    await cluster.settled(WAIT.timeoutMs);
    const { dc, resources: all } = await cluster.status();
    const active = all.find(({ id }) => id === "web")?.children.at(-1)?.nodes[0];
    return dc === null || active === undefined ? settle() : { dc, active };
  }

  return {
    settle,
    async move(node) {
      await quorate(`resource move web ${node}`);
      await until("the group to move", async () => (await settle()).active === node, WAIT);
      await quorate("resource clear web");
    },
    async enableCrashReports() {
      // `quorate crash-reports enable` sets this too, but fails without the netconsole module
      await quorate("property set crash-reports=true");
    },
    cleanUp: (resource) => quorate(`resource cleanup ${resource}`),
    addDevice: ({ id, definition }) => quorate(`fence create ${id} ${definition}`),
    removeDevice: ({ id }) => quorate(`resource delete ${id}`),
    async steps(node, sinceMs) {
      const timeOf = (type: string): number | null =>
        cluster.events.find({ type, node }).find(({ atMs }) => atMs >= sinceMs)?.atMs ?? null;
      return {
        resourceFailedMs: timeOf("resource.failed"),
        nodeLostMs: timeOf("node.lost"),
        fencingOrderedMs: timeOf("fencing.started"),
        fencingConfirmedMs: timeOf("fencing.succeeded"),
      };
    },
    timeline: async (sinceMs) =>
      cluster.events
        .find({})
        .filter(({ atMs }) => atMs >= sinceMs)
        .map(({ atMs, type, message }) => ({ atMs, text: `${type}: ${message}` })),
  };
}
