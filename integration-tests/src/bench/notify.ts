/**
 * `npm run bench:notify [-- --events N --backlog N --waiting N]`: how long an event takes to a
 * webhook, how many a second it gets when many have waited, and what memory it costs when it takes
 * nothing. Three nodes as namespaces, which need root. Exit code 1: a goal is missed.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "../../peers/nats-server.ts";
import { readToolOptions, usage, whole } from "../../../scripts/tool-options.ts";
import { bundlePrograms, installation } from "../testbed/installation.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { type NotifySample, notifyTable } from "./notify-table.ts";
import { runBenchmarkProgram } from "./private-program.ts";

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
if (process.getuid?.() !== 0) usage("nodes are namespaces, which need root");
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
