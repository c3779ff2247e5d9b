/** Tests the Prometheus text output for a sample cluster. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseCib } from "@quorate/cib";
import type { ClusterEvent } from "@quorate/core";
import type { NodeStatus, ResourceStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { code, markdownTable } from "../../../../scripts/docs/markdown-table.ts";
import { fakeClusterStatus, withConditions } from "@quorate/fixtures/cluster-status";
import type { MetricFamily } from "./metric-family.ts";
import { nearMissMetrics } from "./near-miss-metrics.ts";
import { COMMIT_METRIC } from "./node-metrics.ts";
import { pacemakerMetrics } from "./pacemaker-metrics.ts";
import { type QuorateSource, quorateMetrics, readinessMetrics } from "./quorate-metrics.ts";
import { serviceMetrics } from "./service-cpu-and-memory.ts";
import { writeMetrics } from "./write-metrics.ts";

const SECRET = "not-for-prometheus";

function node(name: string, change: Partial<NodeStatus> = {}): NodeStatus {
  return {
    name,
    online: true,
    standby: false,
    standbyOnFail: false,
    maintenance: false,
    pending: false,
    unclean: false,
    shutdown: false,
    state: "online",
    bootId: name,
    links: [],
    resourceCount: 0,
    attributes: {},
    ...change,
  };
}

function resource(id: string, change: Partial<ResourceStatus> = {}): ResourceStatus {
  return {
    id,
    kind: "primitive",
    promotable: false,
    agent: { class: "ocf", provider: "heartbeat", type: "IPaddr2" },
    role: "Started",
    nodes: ["n1"],
    failed: false,
    blocked: false,
    unmanaged: false,
    disabled: false,
    orphan: false,
    pendingTask: null,
    children: [],
    ...change,
  };
}

const silent = { name: "udp:san", up: false, silentMs: 9_000 };
const STATUS = withConditions(
  fakeClusterStatus({
    node: "n1",
    dc: "n1",
    votes: { present: 2, expected: 3, needed: 2 },
    replicaLags: [
      { primitive: "pg", node: "n2", unit: "bytes", amount: 1_200 },
      { primitive: "maria", node: "n2", unit: "transactions", amount: 7 },
    ],
    cibVersion: { adminEpoch: 0, epoch: 1, numUpdates: 0 },
    lastChange: { atMs: 1_766_000_000_500, by: null },
    nodes: [
      node("n1", { attributes: { site: 'a "b"', "db-password": SECRET, "#private:x": SECRET } }),
      node("n2", { links: [silent, { name: "nats", up: true, silentMs: 9 }] }),
      node("n3", { online: false, unclean: true, links: [{ ...silent, name: "nats" }] }),
    ],
    resources: [
      resource("web", { kind: "group", children: [resource("ip"), resource("fs", { nodes: [] })] }),
    ],
    failCounts: [
      { node: "n2", resource: "ip", count: 1_000_000, migrationThreshold: 3, lastFailureMs: null },
    ],
  }),
);

function cibWith(constraints: string) {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources><group id="web">
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>
      <primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>
      <meta_attributes id="m"><nvpair id="m1" name="migration-threshold" value="3"/>
      </meta_attributes></group></resources>
    <constraints>${constraints}</constraints></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  return parsed.value.cib;
}

const failover = (atMs: number, fencingMs: string): ClusterEvent => ({
  index: 1,
  ordinal: 0,
  type: "group.failover-completed",
  severity: "warning",
  atMs,
  node: "n1",
  resource: "web",
  message: "",
  data: { silentMs: "648", fencingMs, startMs: "290" },
});

const SOURCE: QuorateSource = {
  status: STATUS,
  peers: [
    {
      node: "n2",
      state: "alive",
      bootId: null,
      session: null,
      suspectedBy: [],
      majoritySuspects: false,
      mutual: true,
      progress: null,
      links: [{ link: "udp:san", silentMs: 9_000, up: false, lost: 17 }],
    },
  ],
  version: "1.2.3",
  isLeader: true,
  isIdle: true,
  term: 5,
  applied: 40,
  outbox: [failover(1_000, "900"), failover(2_000, "110")],
  resourceCounts: { starts: new Map([["ip", 4]]), failures: new Map([["ip", 3]]) },
  recipients: [
    { route: { name: "ops", match: ["*"], severityMin: "info" }, waiting: 3, state: "failing" },
  ],
  deadLetters: ["ops", "ops"],
  proofs: new Map([["n2", { provenAtMs: 3_000, failedSinceMs: null }]]),
};

test("exports the cluster under ha_cluster_exporter's metric names", async () => {
  const cib = cibWith('<rsc_location id="l" rsc="web" node="n3" score="-INFINITY"/>');
  const text = await writeMetrics(pacemakerMetrics(STATUS, cib));
  const ip = 'resource="ip",role="started",managed="true"';
  const of = 'agent="ocf:heartbeat:IPaddr2",group="web",clone=""';
  for (const line of [
    'ha_cluster_pacemaker_nodes{node="n1",type="member",status="dc"} 1',
    'ha_cluster_pacemaker_nodes{node="n3",type="member",status="unclean"} 1',
    'ha_cluster_pacemaker_nodes{node="n3",type="member",status="online"} 0',
    String.raw`ha_cluster_pacemaker_node_attributes{node="n1",name="site",value="a \"b\""} 1`,
    `ha_cluster_pacemaker_resources{node="n1",${ip},status="active",${of}} 1`,
    "# TYPE ha_cluster_pacemaker_fail_count untyped",
    'ha_cluster_pacemaker_fail_count{node="n2",resource="ip"} +Inf',
    'ha_cluster_pacemaker_fail_count{node="n1",resource="ip"} 0',
    'ha_cluster_pacemaker_migration_threshold{node="n1",resource="ip"} 3',
    "ha_cluster_pacemaker_config_last_change 1766000000",
    'ha_cluster_pacemaker_location_constraints{constraint="l",node="n3",resource="web",role=""} -Inf',
    'ha_cluster_corosync_quorum_votes{type="total_votes"} 2',
    "ha_cluster_corosync_ring_errors 1",
  ]) {
    expect(text.split("\n")).toContain(line);
  }
  expect(text).not.toContain(SECRET);
});

test("exports Quorate's own metrics", async () => {
  const text = await writeMetrics(quorateMetrics(SOURCE));
  for (const line of [
    'quorate_beats_lost_total{peer="n2",link="udp:san"} 17',
    'quorate_link_up{peer="n2",link="udp:san"} 0',
    'quorate_failover_phase_seconds{resource="web",phase="silence"} 0.648',
    'quorate_failover_phase_seconds{resource="web",phase="fencing"} 0.11',
    'quorate_failover_completed_timestamp_seconds{resource="web"} 2',
    'quorate_fencing_proof_timestamp_seconds{node="n2"} 3',
    'quorate_events_waiting{recipient="ops"} 3',
    'quorate_recipient_failing{recipient="ops"} 1',
    'quorate_dead_letters{recipient="ops"} 2',
    'quorate_build_info{version="1.2.3"} 1',
    "quorate_idle_mode 1",
    "quorate_elections_total 5",
    'quorate_resource_starts_total{resource="ip"} 4',
    'quorate_resource_failures_total{resource="ip"} 3',
    'quorate_resource_failures_total{resource="fs"} 0',
  ]) {
    expect(text.split("\n")).toContain(line);
  }
});

test("exports the longest near misses by node and cause", async () => {
  const nearMisses = [
    { node: "n2", durationMs: 4_200, cause: "network", ageMs: 9 },
    { node: "n2", durationMs: 700, cause: "network", ageMs: 5 },
    { node: "n1", durationMs: 900, cause: "paging", ageMs: 1 },
  ] as const;
  const report = { node: "n1", peers: SOURCE.peers, nearMisses };
  expect((await writeMetrics(nearMissMetrics(report, 10_000))).split("\n")).toEqual(
    expect.arrayContaining([
      "quorate_pause_tolerance_seconds 10",
      'quorate_longest_silence_seconds{peer="n2",cause="network"} 4.2',
      'quorate_longest_silence_seconds{peer="n2",cause="paging"} 0',
      'quorate_longest_scheduling_delay_seconds{cause="paging"} 0.9',
    ]),
  );
});

test("handles an empty cluster", async () => {
  const empty = { ...STATUS, nodes: [], resources: [], failCounts: [], lastChange: null };
  const text = await writeMetrics(pacemakerMetrics(empty, cibWith("")));
  expect(text).toContain("ha_cluster_corosync_quorate 1");
  expect(text).not.toContain("ha_cluster_pacemaker_nodes");
});

test("only a cluster of two reports its phase, and whether failover is ready", async () => {
  expect(await writeMetrics(quorateMetrics(SOURCE))).not.toContain("two_node");
  const alone = { peer: "n2", phase: "sole-voter", message: "", leftMs: null, gaps: [] };
  const status = { ...STATUS, twoNodes: { ...alone, failoverReady: false } };
  const text = await writeMetrics(quorateMetrics({ ...SOURCE, status }));
  expect(text).toContain("\nquorate_two_node_failover_ready 0\n");
  expect(text).toContain('\nquorate_two_node_phase{phase="sole-voter"} 1\n');
});

test("docs/reference/metrics.md lists every metric; `npm run docs` rewrites it", async () => {
  const twoNodes = { peer: "n2", phase: "ready", leftMs: null, gaps: [], failoverReady: true };
  const problems = [{ kind: "disk", severity: "warning", node: "n1", resource: null }];
  const status = { ...STATUS, twoNodes, problems, conditions: problems };
  const own = [
    ...quorateMetrics({ ...SOURCE, status }),
    ...readinessMetrics({ nodes: [{ node: "n1", verdict: "yes" }] }),
    ...nearMissMetrics({ node: "n1", peers: SOURCE.peers }, 0),
    ...(await metricsOfOneService()),
    { ...COMMIT_METRIC, kind: "histogram", samples: [{ labels: {} }] },
  ];
  const cib = cibWith('<rsc_location id="l" rsc="web" node="n3" score="1"/>');
  await expect(`# Metrics

<!-- Generated by \`npm run docs\` from services/policy-engine/src/metrics. -->

[Monitoring](../monitoring.md#prometheus) explains how to scrape these. They are collected on a scrape, at most once a second.

## Quorate's own

Counters of starts and failures are not reset by a cleanup. The \`quorate_two_node_*\` metrics exist only in a cluster of two.
\`quorate-node\` is one process, with the label \`service="node"\`.

${metricTable(own)}
## As in ha_cluster_exporter

${metricTable(pacemakerMetrics(STATUS, cib))}`).toMatchFileSnapshot(
    "../../../../docs/reference/metrics.md",
  );
});

function metricTable(families: readonly MetricFamily[]): string {
  const sorted = families.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const rows = sorted.map(({ name, kind, help, samples: [sample] }) => {
    expect(sample, `a sample of ${name}, which shows its labels`).toBeDefined();
    return [code(name), kind, Object.keys(sample.labels).map(code).join(", "), help];
  });
  return markdownTable(["metric", "type", "labels", "meaning"], rows);
}

/** Presents this process as a node's membership service. */
async function metricsOfOneService(): Promise<readonly MetricFamily[]> {
  const dir = await mkdtemp(join(tmpdir(), "quorate-metrics-"));
  const server = createServer((socket) => socket.destroy());
  try {
    await new Promise((resolve) => server.listen(join(dir, "membership.sock"), resolve));
    await writeFile(join(dir, "membership.lock"), String(process.pid));
    return await serviceMetrics({ node: "n1", nodes: [], paths: { run: dir, data: dir } });
  } finally {
    server.close();
    await rm(dir, { recursive: true, force: true });
  }
}
