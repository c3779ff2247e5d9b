/**
 * `npm run bench -- watches [--resources N --rounds N]`: compares the idle CPU use of a node whose
 * resources are watched with that of an equal node without watches. Needs root.
 */
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { runBenchmarkProgram } from "./run-in-namespaces.ts";
import type { WatchCost } from "./watches-ours.ts";

const values = readToolOptions({
  resources: { type: "string", default: "200" },
  rounds: { type: "string", default: "2" },
});
const resources = whole("--resources", values.resources, 1);
const rounds = whole("--rounds", values.rounds, 1);
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
await findNatsServer(installation.cacheDir);
bundlePrograms();
const words = ["--resources", String(resources), "--rounds", String(rounds)];
const costs = await runBenchmarkProgram<WatchCost>("watches-ours.ts", words);

const mean = (isWatched: boolean, key: "percent" | "wakes"): number =>
  costs.filter((cost) => cost.isWatched === isWatched).reduce((sum, cost) => sum + cost[key], 0) /
  rounds;
const row = (isWatched: boolean): string =>
  [
    `watch=${isWatched}`.padEnd(12),
    `${mean(isWatched, "percent").toFixed(2).padStart(7)} %`,
    mean(isWatched, "wakes").toFixed(0).padStart(16),
  ].join(" ");
process.stdout.write(`
An idle node with ${resources} daemons, each monitored once a minute. Agents are not counted.

             of a core   wakes a second
${row(true)}
${row(false)}
ratio        ${(mean(true, "percent") / mean(false, "percent")).toFixed(2).padStart(7)}
`);
