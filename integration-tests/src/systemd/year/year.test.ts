/**
 * Simulates a year of routine administration and disturbances on two or three machines, chosen by a
 * seed. No healthy machine may be fenced, the client must get its web page, and the cluster must
 * fully recover after each step. Run it with `npm run endurance -- --year`.
 */
import { expect, test } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { SITE } from "../machines/node-config-files.ts";
import { saveLogs } from "../machines/logs.ts";
import { TOLERANCE_MS } from "./disturbances.ts";
import { type Year, perform } from "./run-step.ts";
import { isStepKind, planYear } from "./plan.ts";

const SEED = Number(process.env["QUORATE_YEAR_SEED"] ?? "1");
const MACHINES = Number(process.env["QUORATE_YEAR_MACHINES"] ?? "3");
const STEPS = Number(process.env["QUORATE_YEAR_STEPS"] ?? "0");
const ONLY = process.env["QUORATE_YEAR_ONLY"]?.split(",").filter(isStepKind);
/** The longest allowed client outage. The default is generous, for busy machines. */
const GAP_MS_MAX = Number(process.env["QUORATE_YEAR_GAP_MS"] ?? "120000");
/**
 * If a client outage is longer than this, the test prints the cluster's events during the outage.
 */
const GAP_MS_SHOWN = Number(process.env["QUORATE_YEAR_SHOWN_MS"] ?? "10000");
const STEP_MS = 15 * 60_000;

test.runIf(HAS_MACHINES && STEPS > 0)(
  `${STEPS} steps`,
  { timeout: (STEPS + 1) * STEP_MS },
  async () => {
    const plan = planYear({
      seed: SEED,
      steps: STEPS,
      ...(ONLY === undefined ? {} : { only: ONLY }),
    });
    say(`Year of seed ${SEED}, ${STEPS} steps, ${MACHINES} machines`);
    const site = `${SITE}property pause-tolerance=${TOLERANCE_MS}ms\n`;
    const cluster = await startSystemdCluster({ machines: MACHINES, site });
    const year: Year = { cluster, backups: new Map(), gapMsMax: GAP_MS_MAX };
    const faults: string[] = [];
    try {
      for (const [index, step] of plan.entries()) {
        const done = await perform(year, step);
        const what = `${String(index + 1).padStart(3)} ${step.kind}, ${done.node}`;
        say(`${what.padEnd(36)} ${seconds(done.tookMs)} s, client waited ${seconds(done.gapMs)} s`);
        const isShown = done.gapMs > GAP_MS_SHOWN || done.faults.length > 0;
        if (isShown) for (const reason of done.reasons) say(`    ${reason}`);
        for (const fault of done.faults) say(`    WRONG: ${fault}`);
        faults.push(...done.faults.map((fault) => `${what.trim()}: ${fault}`));
        if (!done.isWhole) break;
      }
      if (faults.length > 0) {
        say(`Logs of the machines: ${await saveLogs(cluster, "quorate-year-")}`);
        const options = `--seed ${SEED} --steps ${STEPS} --machines ${MACHINES}`;
        say(`To repeat: npm run endurance -- --year ${options}`);
      }
    } finally {
      await cluster.close();
    }
    expect(faults).toEqual([]);
  },
);

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1).padStart(5);
}
