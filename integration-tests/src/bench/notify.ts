/**
 * `npm run bench -- notify [--events N --backlog N --waiting N]`: measures the latency of an event
 * to a webhook, the throughput when a backlog drains, and the memory use while the webhook is down.
 * Runs three nodes as namespaces, so it needs root. Exits with 1 if a goal is missed.
 */
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { launch, runProgram } from "./launcher.ts";
import { type NotifySample, notifyTable } from "./notify-table.ts";
import { printReport } from "./output.ts";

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
const samples = await launch(["namespace"], () =>
  runProgram<NotifySample>("notify-cluster.ts", counts),
);
const { text, isMet } = notifyTable(samples);
printReport("A cluster of 3 nodes.", text, `Goals: ${isMet ? "met" : "MISSED"}.`);
process.exitCode = isMet ? 0 : 1;
