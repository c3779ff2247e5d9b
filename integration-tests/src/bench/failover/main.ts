/**
 * `npm run bench -- failover`: measures the outage that a client sees after each kind of failure,
 * with the installed package and with Debian's Pacemaker. Needs root. Exits with 1 if a measurement
 * failed; a missed goal is only reported. Read next: rounds.ts, then trials.ts.
 */
import { join } from "node:path";
import { orUsage } from "../../../../scripts/parse-dev-script-options.ts";
import { startPrivateProcess } from "../../testbed/private-process.ts";
import { launch } from "../launcher.ts";
import { HARDWARE, jsonText, printReport, saveJson, say } from "../output.ts";
import { installPackages, installedVersions } from "../packages.ts";
import { seconds } from "../table.ts";
import type { Entry } from "./manager.ts";
import { readOptions } from "./options.ts";
import { makeReport } from "./report.ts";
import { runRounds } from "./rounds.ts";
import { type Sample, columnName } from "./samples.ts";
import { renderReport } from "./table.ts";

const PROGRAM = join(import.meta.dirname, "trials.ts");

const options = readOptions();
const { commits, toleranceMs, output } = options;
const samples: Sample[] = [];
orUsage(() => saveJson(output, results()));

await launch(["systemd"], (runDir) => {
  const envOf = installPackages(runDir, commits);
  return runRounds(options, {
    startCluster: (column, nodes) =>
      startPrivateProcess(PROGRAM, { ...column, nodes, toleranceMs }, envOf(column.commit)),
    onProgress: say,
    onSample: record,
  });
});
const report = makeReport(samples, options);
if (options.isJson) process.stdout.write(jsonText(results()));
else printReport(installedVersions(), renderReport(report));
process.exitCode = report.errors.length > 0 ? 1 : 0;

function record(sample: Sample, timeline: readonly Entry[] = []): void {
  samples.push(sample);
  if (output !== null) saveJson(output, results());
  const done = samples.filter(({ kind }) => kind === "outage").length;
  const count = `${done}/${options.rounds.length * options.columns.length}`;
  say(
    `${count} ${columnName(sample)}: ${progressOf(sample)}`,
    options.showsTimeline ? timeline : [],
  );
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

function results(): object {
  return {
    machine: HARDWARE,
    versions: installedVersions(),
    ...makeReport(samples, options),
    samples,
  };
}
