/**
 * What it costs to decide about a CIB of 16 nodes and 1,000 resources from a file: our `quorate
 * simulate` and Pacemaker's `crm_simulate`, whole processes each.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { installation } from "../testbed/installation.ts";
import { largeCib } from "./large-cib.ts";
import { measure } from "./measure.ts";

const ROUNDS = 5;
const TIMEOUT_MS = 200_000;

/** Processor time in ms of each run. */
export async function simulateOurs(): Promise<readonly number[]> {
  const command = join(dirname(installation.program("quorate")), "..", "bin", "quorate");
  const took = await simulate([command, "simulate"]);
  if (took.length === 0) throw new Error("quorate simulate failed");
  return took;
}

/** Empty where there is no `crm_simulate`. */
export function simulatePeer(): Promise<readonly number[]> {
  return simulate(["crm_simulate"]);
}

async function simulate(command: readonly string[]): Promise<readonly number[]> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const file = join(dir, "cib.xml");
    writeFileSync(file, largeCib({ nodes: 16, resources: 1_000, scenario: "recover" }));
    const words = [...command, "-x", file, "-R", "-Q", "-G", join(dir, "graph.xml")];
    const took: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const run = await measure(words, { timeoutMs: TIMEOUT_MS, env: { CIB_shadow_dir: dir } });
      if (run !== null) took.push(run.cpuS * 1_000);
    }
    return took;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
