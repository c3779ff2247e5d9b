/**
 * Measures a Pacemaker cluster of five nodes, or of two. run-plan-on-cluster.ts starts this program
 * in private namespaces. `--peer DIR` is the directory with the scripts that create the cluster.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { readToolOptions } from "../../../../scripts/parse-dev-script-options.ts";
import { numberOf, withPeerCluster } from "../pacemaker-baseline-cluster.ts";
import { pacemakerCluster } from "./pacemaker-cluster.ts";
import { type Plan, print, sizeOf } from "./samples.ts";
import { runTrials } from "./trials.ts";

const WATCHED_SECONDS = "30";
/**
 * Corosync's token timeout, chosen to give Pacemaker its fastest failover for a given pause
 * tolerance.
 *
 * Corosync drops a silent node after `token` + `consensus`. The longest pause that a node survives
 * is 0.7 * `token` shorter than that: an idle ring last saw the token up to 0.2 * `token` before
 * the pause, and the resumed node needs 0.5 * `token` to bring its links up. A short token timeout
 * with a long consensus timeout keeps this difference small. With the default consensus timeout of
 * 1.2 * `token`, Pacemaker would wait 1.47 times the tolerance.
 */
const TOKEN_MS = 1_000;
const UNUSABLE_MS = 0.7 * TOKEN_MS;

const values = readToolOptions({
  plan: { type: "string", default: "" },
  peer: { type: "string", default: "" },
});
const plan = JSON.parse(values.plan) as Plan;
const consensusMs = plan.toleranceMs + UNUSABLE_MS - TOKEN_MS;

// Mount a private /run/netns, so that the nodes' named namespaces vanish with this program
mkdirSync("/run/netns", { recursive: true });
execFileSync("mount", ["-t", "tmpfs", "tmpfs", "/run/netns"]);

const peer = { dir: values.peer, nodes: sizeOf(plan).nodes, tokenMs: TOKEN_MS };
await withPeerCluster(peer, async (measure, runDir) => {
  const cluster = pacemakerCluster(runDir, sizeOf(plan));
  await cluster.setConsensus(consensusMs);
  if (plan.isTwoNode === true) await cluster.setTwoNode();
  // Measure cold starts and idle cost first, because these measurements expect each group to run on
  // its initial node
  for (const record of plan.colds > 0 ? measure("cold", "-k", String(plan.colds)) : [])
    print({ kind: "cold", runningMs: numberOf(record, "all_running") });
  for (const record of plan.idleMeasurements.length > 0
    ? measure("idle", "--secs", WATCHED_SECONDS)
    : []) {
    print({ kind: "rest", daemonsPercent: numberOf(record, "cpu_daemons_pct") });
    print({ kind: "memory", megabytes: numberOf(record, "pss_mib") });
  }
  await cluster.disableFailback();
  await runTrials(cluster, plan);
});
process.exit(0);
