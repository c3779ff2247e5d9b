/**
 * `npm run bench -- threads [--nodes N --seconds N]`: measures the CPU use and wake-up rate of each
 * thread of an idle node. Needs root.
 */
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { launch, runProgram } from "./launcher.ts";
import { printReport } from "./output.ts";
import { median, table } from "./table.ts";
import type { ThreadCost } from "./threads-ours.ts";

/** Threads that use less than this percentage of a core are not listed. */
const SHOWN_PERCENT = 0.02;

const values = readToolOptions({
  nodes: { type: "string", default: "5" },
  seconds: { type: "string", default: "30" },
});
const nodes = whole("--nodes", values.nodes, 2);
const seconds = whole("--seconds", values.seconds, 1);
const costs = await launch(["namespace"], () =>
  runProgram<ThreadCost>("threads-ours.ts", { nodes, seconds }),
);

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
printReport(
  `A node of ${nodes} at rest, median.`,
  table([
    ["thread", "% of a core", "wakes a second"],
    ...rows.map(({ thread, percent, wakes }) => [thread, percent.toFixed(2), wakes.toFixed(0)]),
    ["all", total.toFixed(2)],
  ]),
);

function totalOf(pid: number): number {
  return costs.filter((cost) => cost.pid === pid).reduce((sum, { percent }) => sum + percent, 0);
}
