/**
 * `npm run chaos:notify [-- --events N --seconds N --seed S --keep --plan]`: raises events while
 * injecting faults into the cluster and its recipients. Every recipient must eventually receive
 * every event. See docs/internals/chaos.md. Needs root.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { runChaosProgram } from "../chaos/run-in-namespaces.ts";
import { seconds } from "../chaos/result.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { describeFault } from "./fault.ts";
import { findExim } from "./mail-server.ts";
import type { NotifyChaosOptions } from "./options.ts";
import { planFaults } from "./plan.ts";

const NEEDED = ["unshare", "nsenter", "ip", "mount", "openssl"];
const LEVELS = ["debug", "info"] as const;
/**
 * The time that a run may take beyond its planned length, for startup and final delivery. A run
 * that takes longer counts as hung.
 */
const LIMIT_MS = 6 * 60_000;

const values = readToolOptions({
  events: { type: "string", default: "1000" },
  seconds: { type: "string", default: "180" },
  seed: { type: "string", default: "1" },
  "log-level": { type: "string", default: "info" },
  plan: { type: "boolean", default: false },
  keep: { type: "boolean", default: false },
  // The test suites pass `--optional`, which skips the run on a machine that lacks the required
  // tools
  optional: { type: "boolean", default: false },
});
const options: Omit<NotifyChaosOptions, "exim"> = {
  seed: whole("--seed", values.seed, 0),
  ms: whole("--seconds", values.seconds, 1) * 1_000,
  events: whole("--events", values.events, 1),
  logLevel: oneOf("--log-level", values["log-level"], LEVELS) ?? "info",
};
if (values.plan) printPlan();
else process.exitCode = await run();

function printPlan(): void {
  for (const { atMs, forMs, fault } of planFaults(options)) {
    const time = seconds(atMs).padStart(7);
    process.stdout.write(`${time} ${describeFault(fault)}, for ${seconds(forMs)} s\n`);
  }
}

async function run(): Promise<number> {
  const isInstalled = (name: string): boolean =>
    spawnSync("sh", ["-c", `command -v ${name}`]).status === 0;
  const missing = NEEDED.filter((name) => !isInstalled(name));
  if (process.getuid?.() !== 0) missing.unshift("root");
  // Fetch Exim now, because nothing can be downloaded inside the private network
  const exim = missing.length === 0 ? await findExim() : null;
  if (exim === null) {
    const lack = missing.join(", ") || "Exim";
    if (!values.optional) return usage(`this test needs ${lack}`);
    process.stdout.write(`Skipped: it needs ${lack}.\n`);
    return 0;
  }
  const { cacheDir } = installation;
  await Promise.all([findNatsServer(cacheDir), findResourceAgents(cacheDir)]);
  bundlePrograms();
  return runChaosProgram({
    name: "chaos:notify",
    program: join(import.meta.dirname, "run.ts"),
    options: { ...options, exim } satisfies NotifyChaosOptions,
    limitMs: options.ms + LIMIT_MS,
    isKept: values.keep,
  });
}
