/**
 * `npm run bench -- watches [--resources N --rounds N]`: compares the idle CPU use of a node whose
 * resources are watched with that of an equal node without watches. Needs root.
 */
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { launch, runProgram } from "./launcher.ts";
import { printReport } from "./output.ts";
import { ratioText, sum, table } from "./table.ts";
import type { WatchCost } from "./watches-ours.ts";

const values = readToolOptions({
  resources: { type: "string", default: "200" },
  rounds: { type: "string", default: "2" },
});
const resources = whole("--resources", values.resources, 1);
const rounds = whole("--rounds", values.rounds, 1);
const costs = await launch(["namespace"], () =>
  runProgram<WatchCost>("watches-ours.ts", { resources, rounds }),
);

const mean = (isWatched: boolean, key: "percent" | "wakes"): number =>
  sum(costs.filter((cost) => cost.isWatched === isWatched).map((cost) => cost[key])) / rounds;
const rows = [true, false].map((isWatched) => [
  `watch=${isWatched}`,
  mean(isWatched, "percent").toFixed(2),
  mean(isWatched, "wakes").toFixed(0),
]);
const ratio = ratioText(mean(true, "percent"), mean(false, "percent"));
printReport(
  `An idle node with ${resources} daemons, each monitored once a minute. Agents are not counted.`,
  table([["", "% of a core", "wakes a second"], ...rows, ["ratio", ratio]]),
);
