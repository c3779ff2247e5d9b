/** Launches the clusters of all benchmarks that need root. */
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { usage } from "../../../scripts/parse-dev-script-options.ts";
import { detachLoopDevices } from "../testbed/loop-devices.ts";
import { spawnPrivately, withPrivateRun } from "../testbed/private-process.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { say } from "./output.ts";

export const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Prepares these kinds of test machine. No cluster that `work` starts outlives it. */
export function launch<T>(
  kinds: readonly ("namespace" | "systemd")[],
  work: (runDir: string) => Promise<T>,
): Promise<T> {
  if (process.getuid?.() !== 0)
    usage("this benchmark needs root, because its nodes are namespaces");
  return withPrivateRun("bench", async ({ dir, hasControlGroup }) => {
    if (kinds.includes("systemd") && !hasControlGroup)
      usage("this benchmark needs a writable cgroup2");
    if (kinds.includes("namespace")) {
      await findNatsServer(installation.cacheDir);
      await findResourceAgents(installation.cacheDir);
      bundlePrograms();
      process.env["QUORATE_TEST_KIND"] = "namespaces";
    }
    return work(dir);
  });
}

/**
 * Runs the module `name` of this directory with `--KEY=VALUE` for each option, and returns the
 * samples that the module prints as JSON lines. Call it within `launch`.
 */
export async function runProgram<Sample>(
  name: string,
  options: Readonly<Record<string, string | number>>,
  onSample = (sample: Sample): void => say(JSON.stringify(sample)),
): Promise<Sample[]> {
  const words = Object.entries(options).map(([key, value]) => `--${key}=${value}`);
  const { child, dir } = spawnPrivately([join(import.meta.dirname, name), ...words], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const samples: Sample[] = [];
  createInterface({ input: child.stdout! }).on("line", (line) => {
    if (!line.startsWith("{")) return say(line);
    const sample = JSON.parse(line) as Sample;
    samples.push(sample);
    onSample(sample);
  });
  const stop = (): void => void child.kill("SIGKILL"); // also kills everything in its namespaces
  for (const signal of SIGNALS) process.once(signal, stop);
  await once(child, "close");
  for (const signal of SIGNALS) process.off(signal, stop);
  detachLoopDevices(dir);
  rmSync(dir, { recursive: true, force: true });
  if (child.exitCode !== 0) throw new Error(`${name} exited before it finished measuring`);
  return samples;
}
