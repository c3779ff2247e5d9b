/**
 * Measures the CPU use of each thread of an idle node. threads.ts starts this program in its own
 * namespaces: `node threads-ours.ts --nodes N --seconds N`. Prints one JSON line per thread of each
 * node.
 */
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { IDLE_WARM_UP_MS, countThreads } from "./idle-cost.ts";
import { isProgram } from "./process-cpu.ts";

export interface ThreadCost {
  /**
   * The process id. Threads of one process that have the same name, such as V8's workers, are
   * summed.
   */
  readonly pid: number;
  readonly thread: string;
  /** CPU use in percent of one core. */
  readonly percent: number;
  /** Wake-ups per second. */
  readonly wakes: number;
}

const GROUPS = 4;

const values = readToolOptions({
  nodes: { type: "string", default: "5" },
  seconds: { type: "string", default: "20" },
});
const nodes = whole("--nodes", values.nodes, 2);
const seconds = whole("--seconds", values.seconds, 1);
const cluster = await startTestCluster({ nodes, groups: GROUPS, logLevel: "info" });
try {
  cluster.owners.stop();
  cluster.events.close();
  await sleep(IDLE_WARM_UP_MS);
  const program = installation.program("node");
  const pids = readdirSync("/proc").filter(
    (name) => /^\d+$/.test(name) && isProgram(name, program),
  );
  const before = pids.map(countThreads);
  const startedMs = performance.now();
  await sleep(seconds * 1_000);
  const took = (performance.now() - startedMs) / 1_000;
  for (const [at, pid] of pids.entries()) {
    for (const [thread, { ns, wakes }] of countThreads(pid)) {
      const was = before[at]!.get(thread) ?? { ns: 0, wakes: 0 };
      const cost: ThreadCost = {
        pid: Number(pid),
        thread,
        percent: (ns - was.ns) / took / 1e7,
        wakes: (wakes - was.wakes) / took,
      };
      process.stdout.write(`${JSON.stringify(cost)}\n`);
    }
  }
} finally {
  await cluster.close();
}
process.exit(0);
