/**
 * Runs a benchmark program in private namespaces, so that no process or mount of the benchmark's
 * cluster outlives the program.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { detachLoopDevices } from "../testbed/loop-devices.ts";
import { PRIVATE_NAMESPACES } from "../testbed/private-namespaces.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs the module `name` in this directory, and returns the samples that the module prints as JSON
 * lines. If `onSample` is given, it receives each sample on arrival; otherwise the module's output
 * is shown.
 */
export async function runBenchmarkProgram<Sample>(
  name: string,
  words: readonly string[],
  onSample?: (sample: Sample) => void,
): Promise<Sample[]> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const [command, ...namespaces] = PRIVATE_NAMESPACES;
  const program = join(import.meta.dirname, name);
  const node = [process.execPath, ...process.execArgv, program, ...words];
  const child = spawn(command, [...namespaces, ...node], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, QUORATE_TEST_KIND: "namespaces", QUORATE_TEST_DIR: dir },
  });
  const samples: Sample[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (onSample === undefined) process.stderr.write(`${line}\n`);
    if (!line.startsWith("{")) return;
    const sample = JSON.parse(line) as Sample;
    samples.push(sample);
    onSample?.(sample);
  });
  const stop = (): void => void child.kill("SIGKILL"); // also kills everything in its namespaces
  for (const signal of SIGNALS) process.once(signal, stop);
  const code = await new Promise((resolve) => child.once("close", resolve));
  for (const signal of SIGNALS) process.off(signal, stop);
  detachLoopDevices(dir);
  rmSync(dir, { recursive: true, force: true });
  if (code !== 0) throw new Error(`${name} exited before it finished measuring`);
  return samples;
}
