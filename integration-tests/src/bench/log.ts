/**
 * `npm run bench -- log [--entries N] [--runs N] [--json]`: measures a node's startup time and data
 * directory size after N entries of the replicated log (see fill-raft-log.ts for the mix of entries).
 * Startup time depends on the number of entries since the last snapshot. So each log size is
 * measured with several starts, spread over one snapshot interval.
 */
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { type Start, type Stored, makeLogNode } from "./log-benchmark-node.ts";
import { jsonText, printReport } from "./output.ts";
import { type Summary, median, spreadText, summarize, table } from "./table.ts";

type Measured = Stored & Start;

interface Row {
  readonly entries: number;
  readonly startMs: Summary;
  /** The median CPU time of a start. */
  readonly processorMs: number;
  /** The maximum number of entries that any measured start replayed. */
  readonly behind: number;
  /** The maximum size of the data directory that was observed. */
  readonly diskBytes: number;
  readonly fileBytes: number;
}

const GOAL = { startMs: 3_000, bytes: 50_000_000 };
/** Smaller log sizes, in entries, that are also measured to show how the costs grow. */
const SIZES = [10_000, 100_000];
/** The number of entries between two snapshots. */
const CYCLE = 10_000;
/** The width of the progress line. */
const LINE = 50;

const values = readToolOptions({
  entries: { type: "string", default: "1000000" },
  runs: { type: "string", default: "10" },
  json: { type: "boolean", default: false },
});
const most = whole("--entries", values.entries, 1_000);
const runs = whole("--runs", values.runs, 1);
const natsServer = await findNatsServer(installation.cacheDir);
bundlePrograms();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.once(signal, () => process.exit(1)); // the exit handler kills the node
}

const node = await makeLogNode(natsServer);
const rows: Row[] = [];
await node.start();
for (const size of [...SIZES.filter((each) => each < most), most]) {
  rows.push(rowOf(await measure(size)));
}
await node.close();
if (values.json) process.stdout.write(jsonText(rows));
else printRows(rows);
process.exit(0);

/**
 * Grows the log to `size` entries, and measures several starts on the way. The node is running
 * before and after the call.
 */
async function measure(size: number): Promise<Measured[]> {
  const step = Math.floor(Math.min(CYCLE, size / 2) / runs);
  const measured: Measured[] = [];
  for (let left = runs - 1; left >= 0; left -= 1) {
    await node.stop();
    await write(size - left * step);
    const stored = await node.stored();
    measured.push({ ...stored, ...(await node.start()) });
  }
  return measured;
}

async function write(entries: number): Promise<void> {
  if (!process.stderr.isTTY) return node.write(entries, () => {});
  await node.write(entries, (index) => {
    const text = `${index.toLocaleString("en")} of ${entries.toLocaleString("en")} entries`;
    process.stderr.write(`\r${text.padEnd(LINE)}`);
  });
  process.stderr.write(`\r${" ".repeat(LINE)}\r`);
}

function rowOf(measured: readonly Measured[]): Row {
  const most = (read: (one: Measured) => number): number => Math.max(...measured.map(read));
  const times = measured.map(({ startMs }) => Math.round(startMs));
  return {
    entries: most(({ entries }) => entries),
    startMs: summarize(times),
    processorMs: median(measured.map(({ processorMs }) => processorMs)),
    behind: most(({ behind }) => behind),
    diskBytes: most(({ diskBytes }) => diskBytes),
    fileBytes: most(({ fileBytes }) => fileBytes),
  };
}

function printRows(measured: readonly Row[]): void {
  const lines = measured.map(({ entries, startMs, processorMs, behind, diskBytes, fileBytes }) => [
    entries.toLocaleString("en"),
    spreadText(startMs, 0),
    String(Math.round(processorMs)),
    behind.toLocaleString("en"),
    megabytes(diskBytes),
    megabytes(fileBytes),
  ]);
  const last = measured.at(-1)!;
  const isMet = last.startMs.max <= GOAL.startMs && last.diskBytes <= GOAL.bytes;
  const verdict = isMet ? "met" : "MISSED";
  printReport(
    `A cluster of one quorate-node; ${runs} starts at each size, until it answers with quorum.`,
    table([
      ["", "start, ms:", "of that", "entries it", "data, MB:"],
      ["log entries", "median (min-max)", "processor", "applies", "on disk", "in files"],
      ...lines,
    ]),
    `Goal: ${GOAL.startMs / 1_000} s and ${megabytes(GOAL.bytes)} MB at most: ${verdict}.`,
  );
}

function megabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(0);
}
