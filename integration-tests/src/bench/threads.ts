/**
 * `npm run bench -- threads [--nodes N --seconds N]`: measures the CPU use and wake-up rate of each
 * thread of an idle node. Needs root.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { median } from "./median.ts";
import { runBenchmarkProgram } from "./run-in-namespaces.ts";
import type { ThreadCost } from "./threads-ours.ts";

/** Threads that use less than this percentage of a core are not listed. */
const SHOWN_PERCENT = 0.02;

const values = readToolOptions({
  nodes: { type: "string", default: "5" },
  seconds: { type: "string", default: "30" },
});
const nodes = whole("--nodes", values.nodes, 2);
const seconds = whole("--seconds", values.seconds, 1);
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
await findNatsServer(installation.cacheDir);
bundlePrograms();
const words = ["--nodes", String(nodes), "--seconds", String(seconds)];
const costs = await runBenchmarkProgram<ThreadCost>("threads-ours.ts", words);

const total = median([...new Set(costs.map(({ pid }) => pid))].map(totalOf));
const rows = [...new Set(costs.map(({ thread }) => thread))]
  .map((thread) => {
    const those = costs.filter((cost) => cost.thread === thread);
    return {
      thread,
      percent: median(those.map(({ percent }) => percent)),
      wakes: median(those.map(({ wakes }) => wakes)),
    };
  })
  .filter(({ percent }) => percent >= SHOWN_PERCENT)
  .toSorted((a, b) => b.percent - a.percent);
const lines = rows.map(
  ({ thread, percent, wakes }) =>
    `${thread.padEnd(16)} ${percent.toFixed(2).padStart(6)} %   ${wakes.toFixed(0).padStart(5)}`,
);
const model = cpus()[0]?.model.trim() ?? "unknown processor";
process.stdout.write(`
A node of ${nodes} at rest, median. ${availableParallelism()} cores, ${model}.

thread           of a core   wakes a second
${lines.join("\n")}
all              ${total.toFixed(2).padStart(6)} %
`);

function totalOf(pid: number): number {
  return costs.filter((cost) => cost.pid === pid).reduce((sum, { percent }) => sum + percent, 0);
}
