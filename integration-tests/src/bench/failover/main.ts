/**
 * `npm run bench -- failover`: measures the outage that a client sees after each kind of failure,
 * with the installed package and with Debian's Pacemaker. Needs root. Exits with 1 if a measurement
 * failed; a missed goal is only reported. Read next: rounds.ts, then trials.ts.
 */
import { mkdtempSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { DEBIAN_12 } from "@quorate/fixtures/debian-release";
import { orUsage, usage } from "../../../../scripts/parse-dev-script-options.ts";
import { cleanUpAfter } from "../../clean-up.ts";
import { makeGroupOfRun } from "../../systemd/machines/control-group.ts";
import { startClusterProcess } from "./cluster-process.ts";
import type { Entry } from "./manager.ts";
import { readOptions } from "./options.ts";
import { installPackages } from "./packages.ts";
import { makeReport } from "./report.ts";
import { runRounds } from "./rounds.ts";
import { type Sample, columnName } from "./samples.ts";
import { renderReport, seconds } from "./table.ts";

const options = readOptions();
const { commits, toleranceMs, output } = options;
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
const machine = `${availableParallelism()} cores, ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
const startedMs = performance.now();
const samples: Sample[] = [];
orUsage(save);

const runDir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
const cleanUp = cleanUpAfter(runDir);
try {
  await measure();
} finally {
  await cleanUp();
}
const report = makeReport(samples, options);
process.stdout.write(options.isJson ? jsonText() : `\n${machine}\n${renderReport(report)}\n`);
process.exitCode = report.errors.length > 0 ? 1 : 0;

async function measure(): Promise<void> {
  if (!makeGroupOfRun(basename(runDir))) usage("this benchmark needs a writable cgroup2");
  // Only this release's image has fence_redfish
  process.env["QUORATE_TEST_DEBIAN"] = DEBIAN_12.version;
  say("building and installing the package");
  const envOf = installPackages(runDir, commits);
  await runRounds(options, {
    startCluster(column, nodes) {
      const env = envOf(column.commit);
      return startClusterProcess({ ...column, nodes, toleranceMs }, { runDir, env });
    },
    onProgress: say,
    onSample: record,
  });
}

function record(sample: Sample, timeline: readonly Entry[] = []): void {
  samples.push(sample);
  save();
  const done = samples.filter(({ kind }) => kind === "outage").length;
  const count = `${done}/${options.rounds.length * options.columns.length}`;
  say(`${count} ${columnName(sample)}: ${progressOf(sample)}`);
  if (!options.showsTimeline) return;
  for (const { atMs, text } of timeline)
    process.stderr.write(`${seconds(atMs).padStart(14)} ${text}\n`);
}

function progressOf(sample: Sample): string {
  switch (sample.kind) {
    case "outage":
      return `${sample.row}: ${seconds(sample.outageMs)} s`;
    case "pause":
      return `pause of ${seconds(sample.pauseMs)} s: ${sample.survived ? "survived" : "fenced"}`;
    case "error":
      return `failed: ${sample.message}`;
  }
}

function say(text: string): void {
  const elapsed = `${Math.round((performance.now() - startedMs) / 1_000)} s`;
  process.stderr.write(`${elapsed.padStart(6)}  ${text}\n`);
}

function jsonText(): string {
  return `${JSON.stringify({ machine, ...makeReport(samples, options), samples }, null, 2)}\n`;
}

function save(): void {
  // npm runs a workspace's script in that workspace's directory
  if (output !== null) writeFileSync(resolve(process.env["INIT_CWD"] ?? ".", output), jsonText());
}
