/**
 * `npm run chaos [-- --minutes N --seed S --programs services|node --json FILE --keep --plan]`:
 * injects random faults into a cluster of five real nodes, while clients write and an observer
 * checks invariants. See docs/internals/chaos.md for the faults and checks. Needs root.
 */
import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { packetFilter } from "../testbed/packet-filter.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { describeFault } from "./fault.ts";
import { type ChaosOptions, NODES, PROGRAMS } from "./options.ts";
import { planRounds } from "./plan.ts";
import { runChaosProgram } from "./run-in-namespaces.ts";
import { seconds } from "./result.ts";

const NEEDED = ["unshare", "nsenter", "ip", "tc", "losetup", "mkfs.ext4", "mount", "flock"];
const LEVELS = ["debug", "info"] as const;
/**
 * A run counts as hung when it exceeds `factor` * planned length + `ms`. The constant part covers
 * starting and settling.
 */
const LIMIT = { ms: 10 * 60_000, factor: 2 };

const values = readToolOptions({
  minutes: { type: "string", default: "3" },
  seed: { type: "string", default: "1" },
  programs: { type: "string", default: "services" },
  "log-level": { type: "string", default: "info" },
  json: { type: "string" },
  plan: { type: "boolean", default: false },
  keep: { type: "boolean", default: false },
  // The test suites pass `--optional`, which skips the run on a machine that lacks the required
  // tools
  optional: { type: "boolean", default: false },
});
const options: ChaosOptions = {
  seed: whole("--seed", values.seed, 0),
  minutes: whole("--minutes", values.minutes, 1),
  layout: oneOf("--programs", values.programs, ["services", "node"]) ?? "services",
  logLevel: oneOf("--log-level", values["log-level"], LEVELS) ?? "info",
  // npm runs scripts in the project's directory; INIT_CWD is the user's directory
  json: values.json === undefined ? null : resolve(process.env["INIT_CWD"] ?? "", values.json),
};
if (values.plan) printPlan();
else process.exitCode = await run();

function printPlan(): void {
  const { seed, minutes, layout } = options;
  const ms = minutes * 60_000;
  const rounds = planRounds({ seed, ms, nodes: NODES, programs: PROGRAMS[layout] });
  for (const [index, { faults }] of rounds.entries()) {
    if (index > 0) process.stdout.write("everything heals, and is checked\n");
    for (const { atMs, forMs, fault } of faults) {
      const time = seconds(atMs).padStart(7);
      process.stdout.write(`${time} ${describeFault(fault)}, for ${seconds(forMs)} s\n`);
    }
  }
}

/** Returns the prerequisites that this machine lacks, or "" if it has them all. */
function missingPrerequisites(): string {
  if (process.getuid?.() !== 0) return "root";
  const works = (command: string): boolean => spawnSync("sh", ["-c", command]).status === 0;
  const missing = NEEDED.filter((name) => !works(`command -v ${name}`));
  if (missing.length > 0) return missing.join(", ");
  const filter = `tc filter add dev lo ingress bpf da bytecode "${packetFilter([])}"`;
  const tried = works(`unshare --net sh -c 'tc qdisc add dev lo clsact && ${filter}'`);
  return tried ? "" : "packet filters (cls_bpf) in the kernel";
}

async function run(): Promise<number> {
  const lack = missingPrerequisites();
  if (lack !== "") {
    if (!values.optional) return usage(`this test runs its nodes in namespaces, and needs ${lack}`);
    process.stdout.write(`Skipped: it needs ${lack}.\n`);
    return 0;
  }
  // Fetch nats-server and the agents now, because nothing can be downloaded inside the private
  // network
  const { cacheDir } = installation;
  await Promise.all([findNatsServer(cacheDir), findResourceAgents(cacheDir)]);
  bundlePrograms();
  return runChaosProgram({
    name: "chaos",
    program: join(import.meta.dirname, "run.ts"),
    options,
    limitMs: options.minutes * 60_000 * LIMIT.factor + LIMIT.ms,
    isKept: values.keep,
  });
}
