/**
 * `npm run bench -- postgresql`: measures the outage of a PostgreSQL client under Quorate and under
 * Debian's Patroni. Needs root. Exits with 1 if a trial failed or lost a row; a missed goal is only
 * reported. Read next: trials.ts.
 */
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { DEBIAN_12 } from "@quorate/fixtures/debian-release";
import { orUsage } from "../../../../scripts/parse-dev-script-options.ts";
import { type PrivateProcess, startPrivateProcess } from "../../testbed/private-process.ts";
import { launch } from "../launcher.ts";
import { HARDWARE, saveJson, say } from "../output.ts";
import { seconds } from "../table.ts";
import { buildImages } from "./images.ts";
import { SHORTEST_TIMEOUTS, readOptions } from "./options.ts";
import type { Outcome, Results, Sample, System } from "./samples.ts";
import { isValid, renderResults } from "./table.ts";
import type { ClusterOptions, Trial, Trials } from "./trials.ts";

const PROGRAM = join(import.meta.dirname, "trials.ts");

const options = readOptions();
const { cases, commits, runs, dataMb, showsTimeline, output } = options;
const systems = [...options.systems, ...commits];
/** More clusters at once would slow each other down. The two Patronis form one pair. */
const pairs = Map.groupBy(systems, (_, at) => Math.floor(at / 2)).values();
const results: Results = { machine: HARDWARE, dataMb, settings: {}, samples: [], errors: [] };
const clusters = new Map<System, PrivateProcess<Trials>>();
const save = (): void => saveJson(output, results);
orUsage(save);

await launch(["systemd"], async (runDir) => {
  // Patroni's configuration names the PostgreSQL of this release
  process.env["QUORATE_TEST_DEBIAN"] = DEBIAN_12.version;
  say("building and installing the package");
  const ofCommits = new Map(commits.map((commit) => [commit, buildImages(runDir, commit)]));
  const ofCheckout = buildImages(runDir);
  for (const pair of pairs) {
    say(`starting ${pair.join(" and ")}`);
    await Promise.all(pair.map((one) => startCluster(one, ofCommits.get(one) ?? ofCheckout)));
    for (const fault of cases) {
      // The runs divide the period evenly, so that a few of them give its true median
      for (let run = 0; run < runs; run += 1) await runRound({ fault, phase: (run + 0.5) / runs });
    }
    await Promise.all([...clusters.values()].map((cluster) => cluster.close()));
    clusters.clear();
  }
});
process.stdout.write(`\n${renderResults(results)}\n`);
process.exitCode = isValid(results) ? 0 : 1;

async function startCluster(system: System, env: ReturnType<typeof buildImages>): Promise<void> {
  const cluster: ClusterOptions = { manager: managerOf(system), dataMb };
  clusters.set(system, startPrivateProcess(PROGRAM, cluster, env));
  const settings = await call<string>(system, "settings");
  if (settings !== null) results.settings[system] = settings;
}

function managerOf(system: System): ClusterOptions["manager"] {
  if (system === "patroni") return { kind: "patroni", timeouts: options.patroniTimeouts };
  if (system === "patroni-short") return { kind: "patroni", timeouts: SHORTEST_TIMEOUTS };
  return { kind: "quorate", commit: system === "quorate" ? null : system };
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
    return (await cluster.call(method, trial)) as T;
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
  const { system, fault, outageMs, lostRows, rejoin, timeline } = sample;
  results.samples.push(sample);
  save();
  const back = rejoin ? `, standby after ${seconds(rejoin.standbyMs)} s by ${rejoin.method}` : "";
  say(
    `${system}, ${fault}: ${seconds(outageMs)} s, ${lostRows} rows lost${back}`,
    showsTimeline ? timeline : [],
  );
}
