/**
 * Measures a Pacemaker cluster of five nodes. run-plan-on-cluster.ts starts this program
 * in private namespaces. `--peer DIR` is the directory with the scripts that create the cluster.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { readToolOptions } from "../../../../scripts/parse-dev-script-options.ts";
import { corosyncTimeouts } from "../corosync-timeouts.ts";
import { numberOf, withPeerCluster } from "../pacemaker-baseline-cluster.ts";
import { pacemakerCluster } from "./pacemaker-cluster.ts";
import { type Plan, SIZE, TOLERANCE_MS, print } from "./samples.ts";
import { runTrials } from "./trials.ts";

const values = readToolOptions({
  plan: { type: "string", default: "" },
  peer: { type: "string", default: "" },
});
const plan = JSON.parse(values.plan) as Plan;
const { tokenMs, consensusMs } = corosyncTimeouts(TOLERANCE_MS);

// Mount a private /run/netns, so that the nodes' named namespaces vanish with this program
mkdirSync("/run/netns", { recursive: true });
execFileSync("mount", ["-t", "tmpfs", "tmpfs", "/run/netns"]);

const peer = { dir: values.peer, nodes: SIZE.nodes, tokenMs };
await withPeerCluster(peer, async (measure, runDir) => {
  const cluster = pacemakerCluster(runDir, SIZE);
  await cluster.setConsensus(consensusMs);
  // Measure cold starts first, because they expect each group to run on its initial node
  for (const record of plan.colds > 0 ? measure("cold", "-k", String(plan.colds)) : [])
    print({ kind: "cold", runningMs: numberOf(record, "all_running") });
  await cluster.disableFailback();
  await runTrials(cluster, plan);
});
process.exit(0);
