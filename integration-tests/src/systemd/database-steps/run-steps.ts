/**
 * Takes a database recipe through seeded faults and moves, while a client commits. Nobody repairs
 * or cleans up anything. docs/internals/tests.md lists the variables.
 */
import { Prng, reasonOf } from "@quorate/core";
import { afterAll, beforeAll, describe, test } from "vitest";
import { type Site, startSite } from "../../databases/database-cluster.ts";
import { LIMIT_MS } from "../../databases/failover.ts";
import type { SqlServer } from "../../databases/sql-servers.ts";
import { measured } from "../../testbed/test-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { shuffled } from "../year/plan.ts";
import { type Plan, type Step, drawSteps, formatStep, parseSteps } from "./plan.ts";
import { expectRecovery, replicasOf } from "./recovery.ts";
import { type BusyDatabase, DISK_MB, QUERY_MS, report, setUpDatabase } from "./site.ts";
import { STEPS } from "./steps.ts";

const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);
const CHOSEN_STEPS = process.env["QUORATE_TEST_STEPS"];
const DEPLOY_DIR = process.env["QUORATE_TEST_DEPLOY"];
const CLUSTER_STATE = `quorate status; quorate health; quorate database status
  quorate events | tail -n 40
  quorate crm cibadmin --query | grep -E '<node|SYNC_STATE|promotion-wait|master-'`;
const NODE_LOGS = `journalctl --no-pager -o short-precise -n 60 -u quorate-executor -u 'rejoin-*'
  tail -n 30 /var/log/{mysql,postgresql}/*.{log,err} /var/lib/mysql/*.err
  tail -n 30 /var/lib/quorate/database-step.log; du -sm /var/lib/postgresql/*/*`;

export function testSteps(server: SqlServer, plan: Plan): void {
  const steps = CHOSEN_STEPS ? parseSteps(CHOSEN_STEPS) : drawSteps(SEED, plan);
  const title = CHOSEN_STEPS ? "the chosen steps" : `the steps of seed ${SEED}`;
  let site: Site;

  describe.runIf(HAS_MACHINES)(`the ${server.name} recipe`, { timeout: 3 * LIMIT_MS }, () => {
    beforeAll(async () => {
      report(`QUORATE_TEST_STEPS=${steps.map(formatStep).join()}`);
      // A node whose own store is on the full disk would be fenced, which other tests cover
      const dataDisks = steps.some(({ kind }) => kind === "full-disk");
      const hardware = { diskMb: DISK_MB, dataDisks };
      site = await startSite(hardware);
    }, LIMIT_MS);
    afterAll(() => site?.close());

    test(`loses no row and fences no running node in ${title}`, async () => {
      try {
        report(`following the manual on the machines in ${site.cluster.dir}`);
        await runSteps(await setUpDatabase(site, server, { deployDir: DEPLOY_DIR }), steps);
      } catch (error) {
        report(`failed: ${reasonOf(error)}`);
        await printLogs(site);
        throw error;
      }
    });
  });
}

async function runSteps(database: BusyDatabase, steps: readonly Step[]): Promise<void> {
  let primary = await expectRecovery(database);
  for (const [index, step] of steps.entries()) {
    report(`step ${index + 1} of ${steps.length}, ${formatStep(step)}, primary ${primary.name}`);
    const startMs = performance.now();
    const prng = new Prng(step.seed);
    const [one, other] = shuffled(replicasOf(database, primary), prng);
    await STEPS[step.kind]({ ...database, primary, replica: one!, otherReplica: other!, prng });
    primary = await expectRecovery(database);
    const rows = database.writer.written().length;
    measured(`${step.kind}, until all copies have ${rows} rows`, performance.now() - startMs);
  }
}

export async function printLogs({ cluster }: Site): Promise<void> {
  const machines = [...cluster.machines.values()];
  const state = await machines.find((one) => one.isOn())?.run(CLUSTER_STATE, QUERY_MS);
  report(`the cluster:\n${state?.stdout ?? "all machines are off"}`);
  // The running machines come first, because the boot that makes a journal readable disturbs them
  for (const machine of machines.toSorted((a, b) => Number(b.isOn()) - Number(a.isOn()))) {
    await machine.powerOn();
    report(`the logs of ${machine.name}:\n${(await machine.run(NODE_LOGS, QUERY_MS)).stdout}`);
  }
}
