/**
 * `npm run bench -- notify [--events N --backlog N --waiting N]`: measures the latency of an event
 * to a webhook, the throughput when a backlog drains, and the memory use while the webhook is down.
 * Runs three nodes as namespaces, so it needs root. Exits with 1 if a goal is missed.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { type NotifySample, notifyTable } from "./notify-table.ts";
import { runBenchmarkProgram } from "./run-in-namespaces.ts";

const values = readToolOptions({
  events: { type: "string", default: "300" },
  backlog: { type: "string", default: "10000" },
  waiting: { type: "string", default: "100000" },
});
const counts = {
  events: whole("--events", values.events, 0),
  backlog: whole("--backlog", values.backlog, 0),
  waiting: whole("--waiting", values.waiting, 0),
};
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
await Promise.all([
  findNatsServer(installation.cacheDir),
  findResourceAgents(installation.cacheDir),
]);
bundlePrograms();
const words = Object.entries(counts).flatMap(([name, count]) => [`--${name}`, String(count)]);
const samples = await runBenchmarkProgram<NotifySample>("notify-cluster.ts", words);
const { text, isMet } = notifyTable(samples);
const model = cpus()[0]?.model.trim() ?? "unknown processor";
process.stdout.write(`
3 nodes; ${availableParallelism()} cores, ${model}.

${text}

Goals: ${isMet ? "met" : "MISSED"}.
`);
process.exitCode = isMet ? 0 : 1;
