/**
 * Measures a Quorate cluster of five nodes, as in the demo. cluster-measurements.ts starts this
 * program in private namespaces. `--witnesses N` adds nodes that only vote.
 */
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { readToolOptions, whole } from "../../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster } from "../../testbed/test-cluster.ts";
import { until } from "../../testbed/until.ts";
import { IDLE_WARM_UP_MS } from "../idle-cost.ts";
import { processorShares } from "../process-cpu.ts";
import { type Plan, SIZE, TOLERANCE_MS, print } from "./samples.ts";
import { type ClusterUnderTest, WAIT, lastStart, runTrials } from "./trials.ts";

/**
 * The wait between a recovery and the next fault, so that monitors and placement changes can
 * finish, and the cluster is in idle mode.
 */
const REST_MS = 6_000;
/** Covers the slowest periodic work, which rereads the watched files. */
const WATCHED_MS = 30_000;
const STATUS_CALLS = 10;
const STATUS_MS_MAX = 120_000;
const OUTLET_OFF = 2;
const run = promisify(execFile);

const values = readToolOptions({
  plan: { type: "string", default: "" },
  witnesses: { type: "string", default: "0" },
});
const plan = JSON.parse(values.plan) as Plan;
const witnesses = Array.from(
  { length: whole("--witnesses", values.witnesses, 0) },
  (_, at) => `node${SIZE.nodes + 1 + at}`,
);
const program = installation.program("node");

const measurements = { rest: measureIdleCpu, status: callStatus };
const cluster = await startTestCluster({
  nodes: SIZE.nodes + witnesses.length,
  witnesses,
  groups: SIZE.groups,
  agents: "quorate",
  logLevel: "info",
  properties: { "pause-tolerance": `${TOLERANCE_MS}ms` },
});
try {
  // Stop the testbed's check for resources that run on two nodes, because the check uses more CPU
  // than the cluster does
  cluster.owners.stop();
  if (plan.idleMeasurements.length > 0) await sleep(IDLE_WARM_UP_MS);
  for (const kind of plan.idleMeasurements) await measurements[kind]();
  await runTrials(underTest(), plan.failovers);
  for (let cold = 0; cold < plan.colds; cold++) await coldStart();
} finally {
  await cluster.close();
}
process.exit(0);

function underTest(): ClusterUnderTest {
  return {
    restMs: REST_MS,
    settle: () =>
      until(
        "a DC and a node for each group",
        async () => {
          const { dc } = await cluster.settled();
          const groups = Array.from({ length: SIZE.groups }, (_, group) => cluster.nodeOf(group));
          const nodes = await Promise.all(groups);
          const hasDc = dc !== null && cluster.machine(dc).isOn();
          return hasDc && nodes.every((node) => node !== null) ? { dc, nodes } : null;
        },
        WAIT,
      ),
    watch(node, groups) {
      const after = cluster.events.mark();
      const at = (type: string): number | null =>
        cluster.events.find({ type, node, after })[0]?.atMs ?? null;
      const startOf = (resource: string): number | null =>
        cluster.events.find({ type: "resource.started", resource, after })[0]?.atMs ?? null;
      return async () => ({
        noticedMs: at("node.lost"),
        confirmedMs: at("fencing.succeeded"),
        lastMs: lastStart(groups, startOf),
      });
    },
    // Switch off the node's PDU outlet. `cluster.crash` would kill the node but leave the outlet
    // on.
    powerOff: async (node) => {
      await cluster.pdu.command(cluster.outletOf(node), OUTLET_OFF);
    },
    powerOn: (node) => cluster.powerOn(node),
  };
}

async function measureIdleCpu(): Promise<void> {
  for (const daemonsPercent of await processorShares(program, WATCHED_MS))
    print({ kind: "rest", daemonsPercent });
}

async function callStatus(): Promise<void> {
  const { dir } = cluster.machine("node1").place;
  const env = {
    PATH: process.env["PATH"] ?? "",
    HOME: dir,
    // Five nodes cannot all have their socket at the default path
    QUORATE_SOCKET: join(dir, "run", "policy-engine.sock"),
  };
  const command = join(dirname(program), "..", "bin", "quorate");
  // The first call is not measured, because it may have to fill a cache
  for (let call = 0; call <= STATUS_CALLS; call++) {
    const startedMs = performance.now();
    await run(command, ["status", "-1"], { env, timeout: STATUS_MS_MAX });
    if (call > 0) print({ kind: "status", tookMs: performance.now() - startedMs });
  }
}

/** Cuts and restores the power of all nodes, and waits until every resource runs again. */
async function coldStart(): Promise<void> {
  await cluster.settled();
  await sleep(REST_MS);
  const all = [...cluster.machines.keys()];
  await cluster.crash(...all);
  const startedMs = Date.now();
  await cluster.powerOn(...all);
  await cluster.settled(all);
  print({ kind: "cold", runningMs: Date.now() - startedMs });
}
