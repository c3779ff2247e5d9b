/**
 * `npm run bench -- postgresql`: measures the outage of a PostgreSQL client under Quorate and under
 * Debian's Patroni. Needs root. Exits with 1 if a trial failed or lost a row; a missed goal is only
 * reported. Read next: trials.ts.
 */
import { mkdtempSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { reasonOf } from "@quorate/core";
import { DEBIAN_12 } from "@quorate/fixtures/debian-release";
import { orUsage, usage } from "../../../../scripts/parse-dev-script-options.ts";
import { cleanUpAfter } from "../../clean-up.ts";
import { makeGroupOfRun } from "../../systemd/machines/control-group.ts";
import { seconds } from "../failover/table.ts";
import { type PrivateProcess, startPrivateProcess } from "../private-process.ts";
import { buildImages } from "./images.ts";
import { readOptions } from "./options.ts";
import type { Outcome, Results, Sample, System } from "./samples.ts";
import { isValid, renderResults } from "./table.ts";
import type { ClusterOptions, Trial, Trials } from "./trials.ts";

const PROGRAM = join(import.meta.dirname, "cluster-main.ts");

const { cases, systems, runs, patroniTimeouts, showsTimeline, output } = readOptions();
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
const machine = `${availableParallelism()} cores, ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
const results: Results = { machine, settings: {}, samples: [], errors: [] };
const clusters = new Map<System, PrivateProcess<keyof Trials>>();
orUsage(save);

const runDir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
const cleanUp = cleanUpAfter(runDir);
try {
  await startClusters();
  for (const fault of cases) {
    // The runs divide the period evenly, so that a few of them give its true median
    for (let run = 0; run < runs; run += 1) await runRound({ fault, phase: (run + 0.5) / runs });
  }
} finally {
  await Promise.all([...clusters.values()].map((cluster) => cluster.close()));
  await cleanUp();
}
process.stdout.write(`\n${renderResults(results)}\n`);
process.exitCode = isValid(results) ? 0 : 1;

async function startClusters(): Promise<void> {
  if (!makeGroupOfRun(basename(runDir))) usage("this benchmark needs a writable cgroup2");
  // Patroni's configuration names the PostgreSQL of this release
  process.env["QUORATE_TEST_DEBIAN"] = DEBIAN_12.version;
  say("building and installing the package");
  buildImages(runDir);
  say("starting the clusters");
  const starts = systems.map(async (system) => {
    const options: ClusterOptions = { system, patroniTimeouts };
    clusters.set(system, startPrivateProcess(PROGRAM, options, { runDir, env: process.env }));
    const settings = await call<string>(system, "settings");
    if (settings !== null) results.settings[system] = settings;
  });
  await Promise.all(starts);
}

/** The clusters recover together, but are measured in turn, because they share the CPU. */
async function runRound(trial: Trial): Promise<void> {
  await Promise.all(systems.map((system) => call(system, "prepare")));
  for (const system of systems) {
    const outcome = await call<Outcome>(system, "measure", trial);
    if (outcome !== null) record({ system, fault: trial.fault, ...outcome });
  }
}

/** Returns null if the cluster has failed, now or earlier. The other cluster continues. */
async function call<T>(system: System, method: keyof Trials, trial?: Trial): Promise<T | null> {
  const cluster = clusters.get(system);
  if (cluster === undefined) return null;
  try {
    return await cluster.call<T>(method, trial);
  } catch (error) {
    const message = `${system}, ${trial?.fault ?? "before a trial"}: ${reasonOf(error)}`;
    results.errors.push(message);
    save();
    say(message);
    clusters.delete(system);
    await cluster.close();
    return null;
  }
}

function record(sample: Sample): void {
  const { system, fault, outageMs, lostRows, timeline } = sample;
  results.samples.push(sample);
  save();
  say(`${system}, ${fault}: ${seconds(outageMs)} s, ${lostRows} rows lost`);
  if (!showsTimeline) return;
  for (const { atMs, text } of timeline)
    process.stderr.write(`${seconds(atMs).padStart(14)} ${text}\n`);
}

function say(text: string): void {
  process.stderr.write(`${process.uptime().toFixed(0).padStart(4)} s  ${text}\n`);
}

function save(): void {
  if (output === null) return;
  // npm runs a script in the project's directory
  const path = resolve(process.env["INIT_CWD"] ?? ".", output);
  writeFileSync(path, `${JSON.stringify(results, null, 2)}\n`);
}
