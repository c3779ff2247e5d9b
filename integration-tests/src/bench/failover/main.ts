/**
 * `npm run bench:failover`: measures the time from the failure of one of five nodes, or of two,
 * until that node's last resource has started elsewhere. Quorate and Pacemaker are configured to
 * tolerate a node pause of the same length. Needs root. Exits with 1 if a measurement failed; a
 * missed goal is only reported.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { join, resolve } from "node:path";
import { findNatsServer } from "../../../peers/nats-server.ts";
import {
  oneOf,
  orUsage,
  readToolOptions,
  usage,
  whole,
} from "../../../../scripts/parse-dev-script-options.ts";
import { AGENT_PROVIDERS } from "../../testbed/agents.ts";
import { bundlePrograms, installation } from "../../testbed/installation.ts";
import { findResourceAgents } from "../../testbed/resource-agents.ts";
import { PEER_DIR, isPeerReady } from "../pacemaker-baseline-cluster.ts";
import { SCENARIOS, makeReport, systemName } from "./report.ts";
import {
  DEVICES,
  FAULTS,
  POWER_LOSS,
  type Sample,
  TOLERANCE_MS,
  VICTIMS,
  isSameScenario,
  scenarioTitle,
} from "./samples.ts";
import { type System, schedule } from "./schedule.ts";
import { type Side, measureSide } from "./run-plan-on-cluster.ts";
import { renderReport, seconds } from "./table.ts";

const HELP = `npm run bench:failover -- [OPTIONS]

  --systems LIST       quorate,pacemaker
  --against COMMIT     also measure the power loss with that commit's programs
  --cases LIST         power-loss,frozen,pause,rest,two-nodes
  --devices LIST       quick,slow (1 s for each request)
  --victims LIST       non-dc,dc
  --pause-tolerance T  the pause that both systems must survive (10s)
  --runs N             of Quorate's power loss with the quick device (10)
  --long-runs N        of every other failover (3, or --runs if that is less)
  --search-steps N     bisections in the search for the longest pause (1)
  --colds N            cold starts (2)
  --agents PROVIDER    Quorate's resource agents: quorate or heartbeat
  --peer DIR           the folder that makes Pacemaker clusters
  --no-peer            the same as --systems quorate
  --json               print JSON instead of tables
  --output FILE        also write the JSON to FILE, after every sample
`;
const SYSTEMS = ["quorate", "pacemaker"] as const;
const CASES = [...FAULTS, "pause", "rest", "two-nodes"] as const;
const LONG_RUNS = 3;
/**
 * The minimum pause tolerance. With a lower tolerance, Corosync's consensus timeout would be too
 * short relative to its token timeout.
 */
const TOLERANCE_S_MIN = 2;
const TOLERANCE_S_MAX = 60;

const values = readToolOptions({
  systems: { type: "string", default: SYSTEMS.join(",") },
  against: { type: "string" },
  cases: { type: "string", default: CASES.join(",") },
  devices: { type: "string", default: DEVICES.join(",") },
  victims: { type: "string", default: VICTIMS.join(",") },
  "pause-tolerance": { type: "string", default: `${TOLERANCE_MS / 1_000}s` },
  runs: { type: "string", default: "10" },
  "long-runs": { type: "string" },
  "search-steps": { type: "string", default: "1" },
  colds: { type: "string", default: "2" },
  agents: { type: "string", default: "quorate" },
  peer: { type: "string", default: PEER_DIR },
  "no-peer": { type: "boolean", default: false },
  json: { type: "boolean", default: false },
  output: { type: "string" },
  help: { type: "boolean", default: false },
});
if (values.help) {
  process.stdout.write(HELP);
  process.exit(0);
}
const chosen = listOf("--systems", values.systems, SYSTEMS);
const cases = listOf("--cases", values.cases, CASES);
const devices = listOf("--devices", values.devices, DEVICES);
const victims = listOf("--victims", values.victims, VICTIMS);
const toleranceMs = toleranceOf(values["pause-tolerance"]);
const runs = whole("--runs", values.runs, 1);
const longRuns = whole("--long-runs", values["long-runs"] ?? `${Math.min(runs, LONG_RUNS)}`, 1);
const searchSteps = whole("--search-steps", values["search-steps"], 0);
const colds = whole("--colds", values.colds, 0);
const agents = oneOf("--agents", values.agents, AGENT_PROVIDERS) ?? "quorate";
const commit = values.against === undefined ? null : commitOf(values.against);
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
const withPeer = chosen.includes("pacemaker") && !values["no-peer"] && isPeerReady(values.peer);
const twoNodes = cases.includes("two-nodes");
const turns = schedule({
  systems: [
    ...chosen.filter((system) => system === "quorate" || withPeer),
    ...(commit === null ? [] : (["against"] as const)),
  ],
  scenarios: SCENARIOS.filter((scenario) => {
    const { fault, device, victim } = scenario;
    // Two nodes are compared with this scenario
    if (twoNodes && isSameScenario(scenario, POWER_LOSS)) return true;
    return cases.includes(fault) && devices.includes(device) && victims.includes(victim);
  }),
  twoNodes,
  toleranceMs,
  runs,
  longRuns,
  searchSteps: cases.includes("pause") ? searchSteps : null,
  colds,
  rest: cases.includes("rest"),
});
if (turns.length === 0) usage("these options leave nothing to measure; see --help");

const machine = `${availableParallelism()} cores, ${cpus()[0]?.model.trim() ?? "unknown processor"}`;
const samples: Record<System, Sample[]> = { quorate: [], against: [], pacemaker: [] };
orUsage(save);
await Promise.all([
  findNatsServer(installation.cacheDir),
  findResourceAgents(installation.cacheDir),
]);
bundlePrograms();
const programs = commit === null ? null : programsOf(commit);
const sides: Record<System, Side | null> = {
  quorate: { system: "quorate", agents },
  against: programs === null ? null : { system: "quorate", agents, programs },
  pacemaker: { system: "pacemaker", peer: values.peer },
};

let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.once(signal, () => void (isInterrupted = true));
const startedMs = performance.now();
for (const [index, { system, plan }] of turns.entries()) {
  const side = sides[system];
  if (isInterrupted || side === null) continue;
  const say = (text: string): void => {
    const elapsed = `${Math.round((performance.now() - startedMs) / 1_000)} s`.padStart(6);
    const turn = `${index + 1}/${turns.length} ${systemName(system, commit)}`;
    process.stderr.write(`${elapsed}  ${turn}: ${text}\n`);
  };
  say(`starting a cluster for ${plan.failovers.length} failovers`);
  await measureSide(side, plan, (sample) => {
    samples[system].push(sample);
    save();
    const text = progressOf(sample);
    if (text !== null) say(text);
  });
}

const report = makeReport(samples, { toleranceMs, commit });
const tables = `
5 nodes, 4 groups of address (${agents}:IPaddr2), file system and server.
Two nodes run one group, and the failed one is the DC.
${machine}.
From the fault until the last resource has started: median (min-max).
The failed node is not the DC and the fence device is quick, unless stated.
Ratio: Quorate's median divided by the other one.

${renderReport(report)}
`;
process.stdout.write(values.json ? jsonText() : tables);
process.exitCode = report.errors.length > 0 || isInterrupted ? 1 : 0;

function listOf<T extends string>(option: string, text: string, names: readonly T[]): T[] {
  return text.split(",").map((word) => oneOf(option, word, names)!);
}

function toleranceOf(text: string): number {
  const count = Number(/^(\d+)s?$/.exec(text)?.[1]);
  if (count >= TOLERANCE_S_MIN && count <= TOLERANCE_S_MAX) return count * 1_000;
  const range = `from ${TOLERANCE_S_MIN}s to ${TOLERANCE_S_MAX}s`;
  return usage(`--pause-tolerance is whole seconds ${range}; not "${text}"`);
}

/** Resolves a revision to its short hash, so that a branch that has moved gets a fresh build. */
function commitOf(name: string): string {
  const words = ["rev-parse", "--verify", "--short=8", "--end-of-options", `${name}^{commit}`];
  const { status, stdout } = spawnSync("git", words, { cwd: installation.root, encoding: "utf8" });
  if (status === 0) return stdout.trim();
  return usage(`--against: this clone has no commit "${name}"; try git fetch --unshallow`);
}

/**
 * Builds a commit's executables and returns their directory. Returns null if the build fails; the
 * other systems are still measured.
 */
function programsOf(hash: string): string | null {
  const script = join(installation.root, "scripts", "bundle-old-release.mjs");
  const { status, stdout } = spawnSync(process.execPath, [script, hash], {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  if (status === 0) return stdout.trim().split("\n").at(-1)!;
  samples.against.push({ kind: "error", message: "it could not be built" });
  return null;
}

function jsonText(): string {
  const all = { machine, agents, ...makeReport(samples, { toleranceMs, commit }), samples };
  return `${JSON.stringify(all, null, 2)}\n`;
}

function save(): void {
  // npm runs a workspace's script in that workspace's directory
  const base = process.env["INIT_CWD"] ?? ".";
  if (values.output !== undefined) writeFileSync(resolve(base, values.output), jsonText());
}

function progressOf(sample: Sample): string | null {
  switch (sample.kind) {
    case "failover":
      return `${scenarioTitle(sample)}: ${seconds(sample.lastMs)} s`;
    case "pause":
      return `pause of ${seconds(sample.pauseMs)} s: ${sample.survived ? "survived" : "fenced"}`;
    case "cold":
      return `cold start: ${seconds(sample.runningMs)} s`;
    case "error":
      return `failed: ${sample.message}`;
    case "rest":
    case "memory":
    case "status":
      return null;
  }
}
