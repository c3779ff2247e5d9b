/**
 * The simulator's command line.
 *
 * `npm run sim -- --seeds N --start S [--jobs J] [--profile NAME] [--device FAULT] [--mutation
 * NAME] [--pause-tolerance MS] [--two-nodes] [--sbd] [--isolation] [--idle] [--nodes N]
 * [--production] [--random-options] [--lasting-fault NAME|random] [--kernel-crashes]
 * [--slow-bmcs] [--wrong-outlets] [--crowded]
 * [--rolling] [--planned drill|cluster-stop|database] [--watches]
 * [--workload sites|pairs|disks|guests|careless|retries|networks|groups] [--episode NAME]
 * [--lying-scheduler] [--site FILE] [--shrink] [--verbose]`
 * runs one simulation per seed.
 * Exits with 0 if all seeds pass, or prints each failing seed and exits with 1. --mutation injects
 * a deliberate bug that a seed is expected to detect, so the exit codes are reversed.
 *
 * `npm run sim -- --mutations` tries every mutation, and exits with 0 if all are detected.
 * `--directed` does the same for the mutations that have a scenario instead of a seed.
 */
import { readFileSync } from "node:fs";
import {
  CARELESS_EPISODES,
  DEVICE_FAULTS,
  DIRECTED_MUTATIONS,
  type DeviceFault,
  FAULT_IDS,
  type FoundMutation,
  MUTATIONS,
  type Mutation,
  type MutationSearch,
  NAMED_PROFILES,
  NO_EXTRAS,
  PROFILES,
  type Profile,
  type ScenarioOptions,
  type ScenarioResult,
  type StoredScenario,
  faultOf,
  findMutation,
  runScenario,
  shrinkSite,
  tryDirectedMutation,
} from "@quorate/sim";
import { oneOf, readToolOptions, whole } from "../../scripts/parse-dev-script-options.ts";
import { HEADING, directedRow, mutationRow } from "./format-mutation-test-results.ts";
import { share } from "./worker-pool.ts";

/** The minimum number of seeds per worker thread. */
const SEEDS_PER_JOB_MIN = 20;
const PROGRESS_EVERY = 100;
const SHOWN_MAX = 20;
/** Any other option concerns the random faults, so every run then has them. */
const GENERAL_OPTIONS: ReadonlySet<string> = new Set([
  "seeds",
  "start",
  "jobs",
  "mutation",
  "workload",
  "shrink",
  "verbose",
]);

const values = readToolOptions({
  seeds: { type: "string" },
  start: { type: "string", default: "1" },
  jobs: { type: "string", default: "2" },
  profile: { type: "string" },
  device: { type: "string" },
  "pause-tolerance": { type: "string" },
  "watchdog-timeout": { type: "string" },
  mutation: { type: "string" },
  mutations: { type: "boolean", default: false },
  directed: { type: "boolean", default: false },
  "two-nodes": { type: "boolean", default: false },
  sbd: { type: "boolean", default: false },
  isolation: { type: "boolean", default: false },
  idle: { type: "boolean", default: false },
  watches: { type: "boolean", default: false },
  nodes: { type: "string" },
  "kernel-crashes": { type: "boolean", default: false },
  "slow-bmcs": { type: "boolean", default: false },
  "wrong-outlets": { type: "boolean", default: false },
  crowded: { type: "boolean", default: false },
  rolling: { type: "boolean", default: false },
  planned: { type: "string" },
  production: { type: "boolean", default: false },
  "random-options": { type: "boolean", default: false },
  "lasting-fault": { type: "string" },
  workload: { type: "string" },
  episode: { type: "string" },
  "lying-scheduler": { type: "boolean", default: false },
  site: { type: "string" },
  shrink: { type: "boolean", default: false },
  verbose: { type: "boolean", default: false },
});
const stored =
  values.site === undefined
    ? null
    : (JSON.parse(readFileSync(values.site, "utf8")) as StoredScenario);
const usualSeeds = values.mutations ? "2000" : "300";
const seeds = stored === null ? whole("--seeds", values.seeds ?? usualSeeds, 1) : 1;
const start = stored?.seed ?? whole("--start", values.start, 0);
const jobs = whole("--jobs", values.jobs, 1);
const mutation = oneOf<Mutation>("--mutation", values.mutation, MUTATIONS);
const profile =
  oneOf<Profile>("--profile", values.profile, [...PROFILES, ...NAMED_PROFILES]) ??
  (mutation === null ? null : faultOf(mutation).profile);
const device = oneOf<DeviceFault>("--device", values.device, DEVICE_FAULTS);
const wished = mutation === null ? {} : (faultOf(mutation).fencing ?? {});
const fencing = device === null ? wished : { ...wished, fault: device };
const tolerance = values["pause-tolerance"];
const pauseToleranceMs = tolerance === undefined ? null : whole("--pause-tolerance", tolerance, 0);
const timeout = values["watchdog-timeout"];
const watchdogTimeoutMs =
  timeout === undefined || timeout === "random"
    ? timeout
    : whole("--watchdog-timeout", timeout, 1_000);
const isPair = values["two-nodes"] || (mutation !== null && faultOf(mutation).twoNodes === true);
const hasSbd = values.sbd || (mutation !== null && faultOf(mutation).sbd === true);
const nodes = values.nodes === undefined ? null : whole("--nodes", values.nodes, 3);
const lastingFault = oneOf("--lasting-fault", values["lasting-fault"], [
  ...FAULT_IDS,
  "random",
] as const);
const planned = oneOf("--planned", values.planned, ["drill", "cluster-stop", "database"] as const);
const episodes = Object.keys(CARELESS_EPISODES);
const episode = oneOf("--episode", values.episode, episodes);
const site = chooseSite();
const startedMs = performance.now();
if (values.shrink) process.exit(shrink());
if (values.directed) process.exit(tryAllDirected());
process.exit(values.mutations ? await findAll() : await replay());

function optionsOf(seed: number): ScenarioOptions {
  return {
    seed,
    site,
    mutation,
    profile,
    fencing,
    pauseToleranceMs,
    idleMode: values.idle,
    watches: values.watches,
    isolation: values.isolation,
    ...(episode === null ? {} : { episode }),
    ...(nodes === null ? {} : { nodes }),
    ...(watchdogTimeoutMs === undefined ? {} : { watchdogTimeoutMs }),
    ...(isPair ? { twoNodes: true } : {}),
    ...(hasSbd ? { sbd: true } : {}),
    ...(mutation === null ? {} : NO_EXTRAS),
    ...(values["kernel-crashes"] ? { kernelCrashes: true } : {}),
    ...(values["slow-bmcs"] ? { slowBmcs: true } : {}),
    ...(values["wrong-outlets"] ? { wrongOutlets: true } : {}),
    ...(values.crowded ? { crowded: true, lastingFault: null, rollingRuns: false } : {}),
    ...(values.rolling || planned !== null
      ? { rollingRuns: true, planned, backgroundTasks: true, lastingFault: null }
      : {}),
    ...(values.production ? { production: true } : {}),
    ...(values["random-options"] ? { randomOptions: true } : {}),
    ...(lastingFault === null ? {} : { lastingFault }),
  };
}

/** Prints the smallest site that fails like the first seed's, in the form that `--site` reads. */
function shrink(): number {
  const options = optionsOf(start);
  const first = runScenario(options);
  if (first.violation === null || first.site === null) {
    process.stderr.write(`nothing to shrink: seed ${start} passes, or has no site\n`);
    return first.violation === null ? 0 : 1;
  }
  const small = shrinkSite(first.site, (one) => runScenario({ ...options, site: one }).violation);
  const { violation } = runScenario({ ...options, site: small });
  const scenario: StoredScenario = { about: violation ?? "", seed: start, site: small };
  process.stdout.write(`${JSON.stringify(scenario, null, 2)}\n`);
  return 1;
}

function chooseSite(): Exclude<ScenarioOptions["site"], undefined> {
  if (stored !== null) return stored.site;
  const needed = mutation === null ? true : (faultOf(mutation).sites ?? "groups");
  if (values["lying-scheduler"] || needed === "lying") return "lying";
  if (episode !== null) return "careless";
  const kinds = [
    "sites",
    "pairs",
    "disks",
    "guests",
    "careless",
    "retries",
    "networks",
    "groups",
  ] as const;
  const workload = oneOf("--workload", values.workload, kinds) ?? needed;
  if (workload === "groups") return null;
  if (workload !== "sites" && workload !== true) return workload;
  const given = Object.entries(values).filter(([, value]) => value !== false);
  return given.every(([name]) => GENERAL_OPTIONS.has(name)) ? "random" : "with-faults";
}

async function replay(): Promise<number> {
  const failed: number[] = [];
  /** If a mutation (deliberate bug) is injected, stop at the first seed that detects the bug. */
  const isFound = (): boolean => mutation !== null && failed.length > 0;
  function* orders(): Generator<ScenarioOptions, undefined> {
    for (let seed = start; seed < start + seeds && !isFound(); seed++) yield optionsOf(seed);
    return undefined;
  }
  let done = 0;
  const standings = { served: 0, alarmed: 0, down: 0 };
  const outages = { followed: 0, alarmed: 0, noticed: 0, held: 0 };
  const retries = { retries: 0, recoveries: 0 };
  let slowest: ScenarioResult | null = null;
  const take = (result: ScenarioResult): void => {
    done += 1;
    if (result.standing !== null) standings[result.standing] += 1;
    for (const name of ["followed", "alarmed", "noticed", "held"] as const)
      outages[name] += result.outages?.[name] ?? 0;
    for (const name of ["retries", "recoveries"] as const)
      retries[name] += result.retries?.[name] ?? 0;
    if (result.violation !== null) failed.push(result.seed);
    if (result.restMs > (slowest?.restMs ?? 0)) slowest = result;
    if (result.violation === null ? seeds === 1 : failed.length <= SHOWN_MAX) printResult(result);
    if (done % PROGRESS_EVERY === 0)
      process.stderr.write(`${done} seeds, ${failed.length} with a violation, ${seconds()} s\n`);
  };
  if (jobs === 1 || seeds < jobs * SEEDS_PER_JOB_MIN) {
    for (const order of orders()) take(runScenario(order));
  } else {
    await share(orders(), { jobs, take: (report) => take(report as ScenarioResult) });
  }
  const { served, alarmed } = standings;
  if (served + alarmed > 0)
    process.stdout.write(`lasting faults: ${served} with service, ${alarmed} with an alarm\n`);
  if (outages.followed > 0) {
    const lasting = `${outages.alarmed} with their alarm, ${outages.noticed} beside a faulty machine, ${outages.held} held by a rule`;
    process.stdout.write(`outages: ${outages.followed} followed, ${lasting}\n`);
  }
  if (retries.retries > 0)
    process.stdout.write(`retries: ${retries.retries}, of which ${retries.recoveries} succeeded\n`);
  return mutation === null ? close(failed, slowest) : closeMutation(mutation, failed);
}

function printResult(result: ScenarioResult): void {
  const { seed, violation, virtualMs, notes } = result;
  const drawn = [
    result.profile,
    ...(result.site?.episode === undefined ? [] : [result.site.episode]),
  ].join(", ");
  if (violation !== null)
    process.stdout.write(
      `seed ${seed} (${drawn}): ${violation} (at ${(virtualMs / 1000).toFixed(1)} s)\n`,
    );
  if (values.verbose) process.stdout.write(`${notes.join("\n")}\n`);
}

function close(failed: readonly number[], slowest: ScenarioResult | null): number {
  if (slowest !== null)
    process.stdout.write(
      `slowest convergence after the faults: ${(slowest.restMs / 1000).toFixed(1)} s, seed ${slowest.seed}\n`,
    );
  process.stdout.write(`${seeds} seeds, ${failed.length} with a violation, ${seconds()} s\n`);
  const flags = [
    values.workload === undefined ? "" : ` --workload ${values.workload}`,
    episode === null ? "" : ` --episode ${episode}`,
    values.site === undefined ? "" : ` --site ${values.site}`,
    values.profile === undefined ? "" : ` --profile ${values.profile}`,
    values["lying-scheduler"] ? " --lying-scheduler" : "",
    isPair ? " --two-nodes" : "",
    hasSbd ? " --sbd" : "",
    values.isolation ? " --isolation" : "",
    values.idle ? " --idle" : "",
    values.watches ? " --watches" : "",
    timeout === undefined ? "" : ` --watchdog-timeout ${timeout}`,
    nodes === null ? "" : ` --nodes ${nodes}`,
    values["kernel-crashes"] ? " --kernel-crashes" : "",
    values["slow-bmcs"] ? " --slow-bmcs" : "",
    values["wrong-outlets"] ? " --wrong-outlets" : "",
    values.crowded ? " --crowded" : "",
    values.rolling ? " --rolling" : "",
    planned === null ? "" : ` --planned ${planned}`,
    values.production ? " --production" : "",
    values["random-options"] ? " --random-options" : "",
    lastingFault === null ? "" : ` --lasting-fault ${lastingFault}`,
  ].join("");
  if (failed.length > 0)
    process.stdout.write(
      `to replay one: npm run sim -- --seeds 1 --start ${Math.min(...failed)}${flags} --verbose\n`,
    );
  return failed.length === 0 ? 0 : 1;
}

function closeMutation(name: Mutation, [seed]: readonly number[]): number {
  process.stdout.write(
    seed === undefined
      ? `${name}: NOT found in ${seeds} seeds\n`
      : `${name}: found by seed ${seed}, after ${seconds()} s\n`,
  );
  return seed === undefined ? 1 : 0;
}

async function findAll(): Promise<number> {
  const searches = MUTATIONS.map((name): MutationSearch => ({ mutation: name, start, seeds }));
  let missed = 0;
  const take = (found: FoundMutation): void => {
    if (found.seed === null) missed += 1;
    process.stdout.write(`${mutationRow(found)}\n`);
  };
  process.stdout.write(`${HEADING}\n`);
  if (jobs === 1) for (const search of searches) take(findMutation(search));
  else
    await share(searches.values() as Iterator<MutationSearch, undefined>, {
      jobs,
      take: (report) => take(report as FoundMutation),
    });
  return closeSearch({ total: MUTATIONS.length, missed });
}

function tryAllDirected(): number {
  let missed = 0;
  process.stdout.write(`${HEADING}\n`);
  for (const directed of DIRECTED_MUTATIONS) {
    const result = tryDirectedMutation(directed);
    if (!result.isFound) missed += 1;
    process.stdout.write(`${directedRow(directed, result)}\n`);
  }
  return closeSearch({ total: DIRECTED_MUTATIONS.length, missed });
}

function closeSearch({ total, missed }: { total: number; missed: number }): number {
  process.stdout.write(`${total - missed} of ${total} faults found, ${seconds()} s\n`);
  return missed === 0 ? 0 : 1;
}

function seconds(): string {
  return ((performance.now() - startedMs) / 1000).toFixed(1);
}
