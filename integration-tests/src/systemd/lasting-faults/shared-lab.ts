/** One lab for all tests of a file, and a test for each cell of the matrix. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cell } from "@quorate/sim";
import { afterAll, afterEach, beforeEach, test } from "vitest";
import { saveLogs } from "../machines/logs.ts";
import { tryCell } from "./cell-trial.ts";
import { type Lab, startLab } from "./lab.ts";

/** The timeout for one test, and for building the lab, on a busy machine. */
export const LIMIT_MS = 10 * 60_000;

/**
 * Registers the hooks that start, restore and stop the lab, and returns a getter for use in tests.
 * A test also fails if the cluster does not become healthy after the repair, and the next test then
 * gets a new lab. After a failure the logs are saved in the temporary directory.
 */
export function shareLab(machines: number): () => Lab {
  let lab: Lab | null = null;
  const close = async (): Promise<void> => {
    await lab?.close();
    lab = null;
  };
  beforeEach(async () => {
    lab ??= await startLab(machines);
  }, LIMIT_MS);
  afterEach(async ({ task }) => {
    if (lab === null) return;
    const current = lab;
    const report = async (): Promise<void> => {
      process.stdout.write(`Logs of "${task.name}": ${await saveEvidence(current)}\n`);
    };
    try {
      await current.restore();
    } catch (error) {
      await report().finally(close);
      throw error;
    }
    if (task.result?.state === "fail") await report();
  }, LIMIT_MS);
  afterAll(close, LIMIT_MS);
  return () => {
    if (lab === null) throw new Error("the lab exists only while a test runs");
    return lab;
  };
}

/** Registers a test for each cell, named "FAULT on VICTIM", which prints its measurements. */
export function testCells(lab: () => Lab, cells: readonly Cell[]): void {
  for (const cell of cells) {
    const name = `${cell.fault} on ${cell.victim}`;
    test(name, async () => {
      process.stdout.write(`${name}: ${await tryCell(lab(), cell)}\n`);
    });
  }
}

async function saveEvidence({ cluster, pager }: Lab): Promise<string> {
  // Only a running machine can print its journal
  await Promise.allSettled([...cluster.machines.values()].map((machine) => machine.powerOn()));
  const dir = await saveLogs(cluster, "quorate-lasting-fault-");
  const pages = pager
    .events()
    .map(({ atMs, event }) => `${new Date(atMs).toISOString()} ${JSON.stringify(event)}\n`);
  writeFileSync(join(dir, "pager.log"), pages.join(""));
  return dir;
}
