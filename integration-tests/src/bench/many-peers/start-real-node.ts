/**
 * Starts one real node in its own namespace, configured as a member of a large cluster whose other
 * nodes are not running.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { natsServerConfig } from "@quorate/setup";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { BRIDGE } from "../../testbed/bridge.ts";
import { type Cluster, makeNetwork, makeTestbed } from "../../testbed/cluster.ts";
import { installation } from "@quorate/fixtures/installation";
import {
  type Layout,
  NATS_PORT,
  type TestNode,
  ROUTE_PORT,
  makeLayout,
} from "../../testbed/cluster-addresses-and-paths.ts";
import { runProcess } from "@quorate/runtime";

export const CLUSTER = "many";
const COMMAND_MS = 10_000;
const SERVERS = 3;

export interface OneNode {
  readonly cluster: Cluster;
  readonly real: TestNode;
  readonly peers: readonly TestNode[];
  /** The NATS URL for the emulated nodes. */
  readonly busUrl: string;
  readonly stop: () => Promise<void>;
}

/** A minimal CIB, without resources or fence devices. */
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config><cluster_property_set id="options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
      <nvpair id="tolerance" name="pause-tolerance" value="0"/>
    </cluster_property_set></crm_config>
    <nodes/><resources/><constraints/>
  </configuration>
  <status/>
</cib>
`;

export async function startOneOf(nodes: number, dir: string): Promise<OneNode> {
  const layout = makeLayout({ cluster: CLUSTER, dir, network: "10.77.0", nodes, groups: 0 });
  const natsServer = await findNatsServer(installation.cacheDir);
  await makeNetwork(layout, "namespaces");
  const cluster = await makeTestbed({
    layout,
    kind: "namespaces",
    programs: { nodeBinary: process.execPath, natsServer, layout: "node" },
    settings: {
      ocfRoot: "/usr/lib/ocf",
      ocfAgents: ["/usr/lib/ocf/resource.d"],
      fenceAgents: ["/usr/sbin"],
      sinks: [],
      secure: false, // the fake peers have no logins
      initialDeadTimeMs: 60_000,
      logLevel: "info",
      firstLeader: "node1",
    },
    initialCib: () => CIB,
  });
  const [real, ...peers] = layout.nodes;
  await addAddresses(peers, layout);
  const buses = await startBuses(layout, natsServer);
  await cluster.machine(real!.name).powerOn();
  const stop = async (): Promise<void> => {
    await Promise.all(buses.map((bus) => bus.stop()));
    await cluster.stop();
  };
  return { cluster, real: real!, peers, busUrl: buses[0]!.url, stop };
}

/** Adds the addresses of the emulated nodes to the host's bridge. */
async function addAddresses(peers: readonly TestNode[], { networkBits }: Layout): Promise<void> {
  const lines = peers.map(({ address }) => `addr add ${address}/${networkBits} dev ${BRIDGE}`);
  const args = ["-c", `echo '${lines.join("\n")}' | ip -batch -`];
  const env = { PATH: process.env["PATH"] ?? "" };
  const { code } = await runProcess({ command: "sh", args, env, timeoutMs: COMMAND_MS }).result;
  if (code !== 0) throw new Error("cannot add the addresses of the emulated nodes");
}

/**
 * Configures the real node's nats-server and starts two extra servers, so that JetStream has a
 * majority. The emulated nodes connect to the first extra server.
 */
async function startBuses(layout: Layout, binary: string): Promise<readonly NatsServerHandle[]> {
  const places = layout.nodes.slice(0, SERVERS);
  const [real, ...others] = places.map((place) => ({
    name: `${layout.cluster}-${place.name}`,
    cluster: layout.cluster,
    listen: `${place.address}:${NATS_PORT}`,
    clusterListen: `${place.address}:${ROUTE_PORT}`,
    routes: places.map(({ address }) => `${address}:${ROUTE_PORT}`),
    storeDir: join(place.dir, "nats"),
  }));
  writeFileSync(join(layout.nodes[0]!.dir, "nats.conf"), natsServerConfig(real!));
  return Promise.all(
    others.map((options, at) => {
      const dir = join(layout.nodes[at + 1]!.dir, "log");
      return startNatsServer({ ...options, binary, dir });
    }),
  );
}
