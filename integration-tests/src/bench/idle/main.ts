/**
 * `npm run bench -- idle`: measures what a resting node costs, with the installed package and with
 * Debian's Pacemaker side by side. Needs root. Exits with 1 if a measurement failed. Read next:
 * measurements.ts.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";
import { readToolOptions, usage, whole } from "../../../../scripts/parse-dev-script-options.ts";
import { type PrivateProcess, startPrivateProcess } from "../../testbed/private-process.ts";
import { type Layout, NODES } from "../installed/web-cluster.ts";
import { launch } from "../launcher.ts";
import { printReport, say } from "../output.ts";
import { commitsOf, installPackages, installedVersions } from "../packages.ts";
import type { Measurements } from "./measurements.ts";
import { type Column, type Reading, renderTable } from "./table.ts";

const HELP = `npm run bench -- idle [OPTIONS]

  --against COMMIT  also measure the package of that commit; may be repeated
  --no-peer         leave Pacemaker out
  --rest S          seconds until the first status (default: 900); below 240,
                    the figures include work that follows the setup
`;
const PROGRAM = join(import.meta.dirname, "measurements.ts");
const REST_S_MIN = 40;
/** Covers the first checks of the fence devices, of the nodes and of the readiness. */
const WARM_UP_MS = 120_000;
const LOAD_MS = 180_000;

interface Cluster extends Column, PrivateProcess<Measurements> {
  readonly readings: Reading[];
}

const values = readToolOptions({
  against: { type: "string", multiple: true },
  "no-peer": { type: "boolean", default: false },
  rest: { type: "string", default: "900" },
  help: { type: "boolean", default: false },
});
if (values.help) {
  process.stdout.write(HELP);
  process.exit(0);
}
const commits = commitsOf(values.against);
const restMs = 1_000 * whole("--rest", values.rest, REST_S_MIN);
const warmUpMs = Math.min(WARM_UP_MS, restMs / 2);
const loadMs = Math.min(LOAD_MS, (restMs - warmUpMs) / 2);
const syncsMs = restMs - warmUpMs - loadMs;
if (spawnSync("perf", ["version"]).status !== 0)
  usage("this benchmark counts syncs with perf; install the package linux-perf");

const clusters: Cluster[] = [];
const errors: string[] = [];
await launch(["systemd"], async (runDir) => {
  startClusters(runDir);
  await onAll("ready");
  if (errors.length === 0) await measure();
  await Promise.all(clusters.map(({ close }) => close()));
});
const intro = `A rest of ${restMs / 1_000} s: syncs in ${syncsMs / 1_000} s,
then CPU and wake-ups in ${loadMs / 1_000} s.
Wake-ups and syncs leave nats-server out.`;
printReport(installedVersions(), intro, renderTable(clusters[0]!, clusters.slice(1)), ...errors);
process.exitCode = errors.length > 0 ? 1 : 0;

function startClusters(runDir: string): void {
  const envOf = installPackages(runDir, commits);
  const start = (name: string, layout: Layout, commit?: string): void => {
    const child = startPrivateProcess<Measurements>(PROGRAM, { layout }, envOf(commit));
    clusters.push({ ...child, name, readings: [] });
  };
  start("Quorate", "services");
  for (const commit of commits) start(commit, "services", commit);
  if (!values["no-peer"]) start("Pacemaker", "pacemaker");
  say(`starting ${clusters.length} clusters of ${NODES} nodes`);
}

/** Counting the syncs costs CPU time, so the load has its own part of the rest. */
async function measure(): Promise<void> {
  say(`resting for ${restMs / 1_000} s`);
  await sleep(warmUpMs);
  await onAll("syncs", syncsMs);
  await onAll("load", loadMs);
  await onAll("memory");
  for (let index = 0; index < NODES; index += 1)
    for (const cluster of clusters) await on(cluster, "status", index);
  await onAll("powerOff");
  for (const cluster of clusters) {
    await on(cluster, "coldStart");
    await cluster.close();
  }
}

async function onAll(step: keyof Measurements, argument?: number): Promise<void> {
  await Promise.all(clusters.map((cluster) => on(cluster, step, argument)));
}

/** A failed step leaves its figures unknown, and the run continues. */
async function on(cluster: Cluster, step: keyof Measurements, argument?: number): Promise<void> {
  try {
    const readings = await cluster.call(step, argument);
    cluster.readings.push(...readings);
    for (const { node, figure, value, detail } of readings) {
      const shares = detail === undefined ? "" : ` (${detail})`;
      say(`${cluster.name}, ${node}: ${figure} ${Number(value.toFixed(2))}${shares}`);
    }
  } catch (error) {
    const text = `Failed: ${cluster.name}: ${step}: ${reasonOf(error)}`;
    errors.push(text);
    say(text);
  }
}
