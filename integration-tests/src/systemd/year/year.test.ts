/**
 * Simulates a year of routine administration and disturbances on two or three machines, chosen by a
 * seed. No healthy machine may be fenced, the client must get its web page, and the cluster must
 * fully recover after each step. Run it with `npm run endurance -- --year`.
 */
import { setting, testWorkload } from "../../workloads/runner.ts";
import { seconds } from "../../workloads/schedule.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { SITE } from "../machines/node-config-files.ts";
import { TOLERANCE_MS } from "./disturbances.ts";
import { type Year, perform } from "./run-step.ts";
import { isStepKind, planYear } from "./plan.ts";

const SEED = setting("YEAR_SEED", 1);
const MACHINES = setting("YEAR_MACHINES", 3);
const STEPS = setting("YEAR_STEPS", 0);
const ONLY = process.env["QUORATE_YEAR_ONLY"]?.split(",").filter(isStepKind);
/** The longest allowed client outage. The default is generous, for busy machines. */
const GAP_MS_MAX = setting("YEAR_GAP_MS", 120_000);
/**
 * If a client outage is longer than this, the test prints the cluster's events during the outage.
 */
const GAP_MS_SHOWN = setting("YEAR_SHOWN_MS", 10_000);

testWorkload({
  name: "year",
  command: `npm run endurance -- --year --seed ${SEED} --steps ${STEPS} --machines ${MACHINES}`,
  steps: HAS_MACHINES ? planYear({ seed: SEED, steps: STEPS, ...(ONLY && { only: ONLY }) }) : [],
  async start({ say, violate, defer }) {
    const site = `${SITE}property pause-tolerance=${TOLERANCE_MS}ms\n`;
    const cluster = await startSystemdCluster({ machines: MACHINES, site });
    defer(() => cluster.close());
    const year: Year = { cluster, backups: new Map(), gapMsMax: GAP_MS_MAX };
    return {
      async perform(step, index) {
        const done = await perform(year, step);
        const what = `step ${index + 1}, ${step.kind}, ${done.node}`;
        say(`${what}: ${seconds(done.tookMs)} s, client waited ${seconds(done.gapMs)} s`);
        if (done.gapMs > GAP_MS_SHOWN || done.faults.length > 0) done.reasons.forEach(say);
        for (const fault of done.faults) violate(`${what}: ${fault}`);
        return done.isWhole;
      },
    };
  },
});
