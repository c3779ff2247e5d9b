/**
 * A real Prometheus scrapes three nodes, one of which is lost. All panels must have data
 * throughout, both in our Grafana dashboard and in the dashboards of ClusterLabs'
 * ha_cluster_exporter.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type Prometheus, startPrometheus } from "@quorate/fixtures/prometheus";
import { installation } from "@quorate/fixtures/installation";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const METRICS_PORT = 9664;
const JOB = "shop";
const ofMachines = "prometheus-node-exporter";
const binary = await findDebianProgram({ package: "prometheus", name: "prometheus" });
const exporter = await findDebianProgram({ package: ofMachines, name: ofMachines });

let cluster: TestCluster;
let prometheus: Prometheus;
let machines: ChildProcess;

interface Panel {
  readonly title: string;
  readonly query: string;
}

function ownPanels(): readonly Panel[] {
  const file = join(installation.root, "deploy", "monitoring", "grafana-quorate.json");
  const { panels } = JSON.parse(readFileSync(file, "utf8")) as {
    readonly panels: readonly {
      readonly title: string;
      readonly targets: readonly { readonly expr: string }[];
    }[];
  };
  return panels.flatMap(({ title, targets }) =>
    targets.map(({ expr }) => {
      const query = expr.replaceAll("$cluster", JOB).replaceAll("$__rate_interval", "1m");
      return { title, query };
    }),
  );
}

/** The query behind the dashboards' variable `$dc_instance`. */
const DC =
  `label_replace((ha_cluster_pacemaker_nodes{job='${JOB}',status='dc'} == 1), 'ip', '$1', ` +
  "'instance', '(.*):.*') + on(node, ip) group_left label_replace(label_replace(0 * " +
  `node_uname_info{job='${JOB}'}, 'node', '$1', 'nodename', '(.*)'), 'ip', '$1', 'instance','(.*):.*')`;

/** The panels of "HA Cluster details", except SBD and the node exporter's systemd units. */
function panelsOfDetails(instance: string): readonly Panel[] {
  const [nodes, resources] = ["ha_cluster_pacemaker_nodes", "ha_cluster_pacemaker_resources"];
  const votes = "ha_cluster_corosync_quorum_votes";
  const at = `instance="${instance}"`;
  const queries: readonly (readonly [title: string, query: string])[] = [
    [
      "Online nodes",
      `count(${nodes}{${at}, status="online"} == 1) / count(count(${nodes}{${at}}) by (node))`,
    ],
    ["Nodes, unclean", `sum(${nodes}{status="unclean", ${at}}) by (node)`],
    ["Nodes, online", `sum(${nodes}{status="online", ${at}}) by (node)`],
    ["Nodes, type", `sum(${nodes}{${at}}) by (type)`],
    [
      "Active Resources",
      `count(${resources}{${at}, status="active"} == 1) / count(count(${resources}{${at}}) by (resource,node))`,
    ],
    ["Quorum votes, expected", `${votes}{${at},type="expected_votes"}`],
    ["Quorum votes, highest", `${votes}{${at},type="highest_expected"}`],
    ["Quorum votes, total", `${votes}{${at}, type="total_votes"}`],
    ["Quorum votes, quorum", `${votes}{${at}, type="quorum"}`],
    ["Cluster quorate", `ha_cluster_corosync_quorate{${at}}`],
    ["Faulty Corosync Rings", `ha_cluster_corosync_ring_errors{${at}}`],
    ["Last CIB change", `ha_cluster_pacemaker_config_last_change{${at}} * 1000`],
    ["Node statuses over time", `sum(${nodes}{${at}}) by (status)`],
    ["Resource statuses over time", `sum(${resources}{${at}}) by (status)`],
    ["Resources", `sum(${resources}{${at}} == 1) by(resource, node, status, role, agent)`],
    [
      "Resources, threshold",
      `sum(ha_cluster_pacemaker_migration_threshold{${at}}) by(resource, node)`,
    ],
    ["Resources, fail count", `sum(ha_cluster_pacemaker_fail_count{${at}}) by(resource, node)`],
    ["Node Attributes", `ha_cluster_pacemaker_node_attributes{${at}}`],
    [
      "Resource location constraints",
      `clamp_min(clamp_max(ha_cluster_pacemaker_location_constraints{${at}}, 1000000), -1000000)`,
    ],
  ];
  return queries.map(([title, query]) => ({ title, query }));
}

/** The cluster panels of "Multi-Cluster Overview", except SBD. */
const OVERVIEW: readonly Panel[] = [
  {
    title: "Online Pacemaker Nodes",
    query:
      'count(count(ha_cluster_pacemaker_nodes{status="online"} == 1) by (job,node)) by (job) / ' +
      "count(count(ha_cluster_pacemaker_nodes) by (job,node)) by (job)",
  },
  {
    title: "Active Resources of each cluster",
    query:
      'count(count(ha_cluster_pacemaker_resources{status="active"} == 1) by (resource,node,job)) ' +
      "by (job) / count(count(ha_cluster_pacemaker_resources) by (resource,job,node)) by (job)",
  },
  {
    title: "Corosync Quorate",
    query:
      "count(ha_cluster_corosync_quorate == 1) by (job) / count(ha_cluster_corosync_quorate) by (job)",
  },
  {
    title: "Active Resources per Node over time",
    query:
      'count(count(ha_cluster_pacemaker_resources{status="active"} == 1) by (resource,node,job)) ' +
      "by (job,node)",
  },
];

/** Returns the titles of the panels that have no data. */
async function emptyPanels(): Promise<readonly string[]> {
  const [dc] = await prometheus.ask(DC);
  if (dc === undefined) return ["$dc_instance"];
  const panels = [...ownPanels(), ...panelsOfDetails(dc.metric["instance"] ?? ""), ...OVERVIEW];
  const answers = await Promise.all(panels.map(({ query }) => prometheus.ask(query)));
  return panels.filter((_, at) => answers[at]?.length === 0).map(({ title }) => title);
}

async function valueOf(title: string): Promise<number> {
  const panel = ownPanels().find((one) => one.title === title);
  const [sample] = await prometheus.ask(panel?.query ?? "");
  return Number(sample?.value[1]);
}

// Skipped without programs from Debian's archive
describe.skipIf(binary === null || exporter === null)("panels have data", () => {
  const pollOptions = { timeout: STEP_TIMEOUT_MS, interval: 200 };

  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: 3,
      groups: 1,
      metricsPort: METRICS_PORT,
    });
    const { hostAddress, dir, nodes } = cluster.layout;
    const [port = 0, machinePort = 0] = await freePorts(2, hostAddress);
    const uname = ["--collector.disable-defaults", "--collector.uname"];
    const machine = `${hostAddress}:${machinePort}`;
    machines = spawn(exporter ?? "", [...uname, `--web.listen-address=${machine}`], {
      stdio: "ignore",
    });
    const ofNodes = nodes.map(({ address }) => ({ address: `${address}:${METRICS_PORT}` }));
    // The test machines share one kernel and host name, so set `nodename` for each target
    const ofKernel = nodes.map(({ name, address }) => ({
      address: machine,
      labels: { instance: `${address}:9100`, nodename: name },
    }));
    const place = { binary: binary ?? "", dir: join(dir, "prometheus") };
    const targets = [...ofNodes, ...ofKernel];
    prometheus = startPrometheus({ ...place, listen: `${hostAddress}:${port}`, job: JOB, targets });
    for (const words of [
      "constraint location server0 prefers node1=50",
      'cib modify --section nodes --allow-create --xml-text <node~id="node1"~uname="node1"><instance_attributes~id="a"><nvpair~id="a1"~name="site"~value="north"/></instance_attributes></node>',
    ]) {
      const args = words.split(" ").map((word) => word.replaceAll("~", " "));
      const made = await cluster.cli("node1", ...args);
      expect(made, made.stderr).toMatchObject({ code: 0 });
    }
  }, 4 * STEP_TIMEOUT_MS);

  afterAll(async () => {
    machines?.kill();
    await prometheus?.close();
    await cluster?.close();
  });

  test(
    "before, during and after the loss of a node",
    { timeout: 4 * STEP_TIMEOUT_MS },
    async () => {
      const lost = (await cluster.nodeOf(0))!;
      // Only the failover panel is empty, because there has been no failover yet
      await expect.poll(emptyPanels, pollOptions).toEqual(["Last failover of each group"]);
      expect(await valueOf("Nodes online")).toBe(3);

      cluster.pdu.setFault(cluster.outletOf(lost), "refuse");
      await cluster.crash(lost);
      await expect.poll(() => valueOf("Nodes unclean"), pollOptions).toBe(1);
      await expect.poll(emptyPanels, pollOptions).toEqual(["Last failover of each group"]);
      expect(await cluster.nodeOf(0), "it starts nowhere else yet").toBe(lost);

      cluster.pdu.setFault(cluster.outletOf(lost), "none");
      await expect.poll(emptyPanels, pollOptions).toEqual([]);
      await expect.poll(() => valueOf("Nodes unclean"), pollOptions).toBe(0);
      expect(await valueOf("Nodes online")).toBe(2);
      expect([lost, null]).not.toContain(await cluster.nodeOf(0));
    },
  );
});
