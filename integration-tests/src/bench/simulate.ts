/**
 * Measures one scheduler run on a CIB file with 16 nodes and 1,000 resources, for `quorate
 * simulate` and for Pacemaker's `crm_simulate`. Process startup is included.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { largeCib } from "./large-cib.ts";
import { measure } from "./measure-process.ts";

const ROUNDS = 5;
const TIMEOUT_MS = 200_000;

/** Returns the CPU time of each run in ms. */
export async function simulateOurs(): Promise<readonly number[]> {
  const command = join(dirname(installation.program("quorate")), "..", "bin", "quorate");
  const took = await simulate([command, "simulate"]);
  if (took.length === 0) throw new Error("quorate simulate failed");
  return took;
}

/** Returns an empty list if `crm_simulate` is not installed. */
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
