/**
 * Cuts the power of each node in each step of `quorate database create`, and resumes. Before that,
 * it aborts a run after a cut in a copy, and another after one of the source.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { RollingRun } from "@quorate/client";
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Writer } from "../../databases/client-machine.ts";
import {
  ADDRESS,
  ADOPT,
  CREATE,
  MAJOR,
  WAIT,
  awaitRows,
  clientOf,
  expectRowsOn,
  startApplication,
  startFreshSite,
} from "../../databases/created-database.ts";
import type { Site } from "../../databases/database-cluster.ts";
import { LIMIT_MS } from "../../databases/failover.ts";
import { until } from "../../testbed/until.ts";
import { cutPower, restorePower } from "../database-steps/faults.ts";
import { report } from "../database-steps/site.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";

const NODES = ["node1", "node2", "node3"];
/** The helper needs about this long to load. A later cut might miss a short step. */
const INTO_STEP_MS = 400;
const SEED = Number(process.env["QUORATE_TEST_SEED"] ?? 1);

export function testPowerCuts(origin: "new" | "adopted"): void {
  const command = origin === "new" ? `echo secret | ${CREATE} --password-stdin` : ADOPT;
  const prng = new Prng(SEED);
  let site: Site;
  let writer: Writer | null = null;

  const getRun = async (node = "node1"): Promise<RollingRun> =>
    (await site.cluster.client(node).getRun())!;
  const stepOf = ({ work }: RollingRun): { node: string; action: string } => work!.steps[work!.at]!;

  /** Resolves when the run is in the step `at`, or has passed it. */
  async function reach(at: number): Promise<RollingRun> {
    const find = async (): Promise<RollingRun | null> => {
      const run = await getRun();
      if (run.state === "halted") throw new Error(`the run has halted: ${run.reason}`);
      return run.state === "completed" || run.work!.at >= at ? run : null;
    };
    return until(`step ${at}`, find, { timeoutMs: WAIT.timeoutMs, pollMs: 10 });
  }

  /** Returns the run as it is once the node is back. */
  async function cut(at: number, node: string): Promise<RollingRun> {
    const { cluster } = site;
    await reach(at);
    await sleep(prng.below(INTO_STEP_MS));
    const before = await getRun();
    const after = cluster.events.mark();
    await cutPower(cluster.machine(node));
    if (before.state === "running")
      report(`  in ${stepOf(before).action} of ${stepOf(before).node}`);
    const isFenced = (): boolean =>
      cluster.events.find({ type: "fencing.succeeded", node, after }).length > 0;
    await until(`the fencing of ${node}`, isFenced, WAIT);
    await restorePower(cluster.machine(node));
    // A node that has just booted still shows the state from before its loss
    const survivor = NODES.find((one) => one !== node)!;
    const areUp = async (): Promise<boolean> => {
      const { nodes, votes } = await cluster.status(survivor);
      return votes.present === NODES.length && nodes.every(({ online }) => online);
    };
    await until("all nodes", areUp, WAIT);
    expect(cluster.fencings()).toEqual([]);
    return getRun(survivor);
  }

  describe.runIf(HAS_MACHINES)(
    `power cuts while a database is ${origin}`,
    { timeout: 4 * LIMIT_MS },
    () => {
      beforeAll(async () => {
        site = await startFreshSite();
        if (origin === "adopted") writer = await startApplication(site);
      }, LIMIT_MS);
      afterAll(() => site?.close());

      test.each(["copy", "catch-up"])(
        "an abort after a cut in %s leaves nothing running",
        async (action) => {
          const first = site.cluster.machine("node1");
          await first.must(`${command} --detach`);
          const { steps } = (await getRun()).work!;
          const at = steps.findIndex((step) => step.action === action);
          expect((await cut(at, action === "copy" ? steps[at]!.node : "node1")).state).toBe(
            "halted",
          );
          await first.must("quorate database abort");
          for (const machine of site.cluster.machines.values()) {
            const online = await machine.must(`pg_lsclusters -h | awk '/online/ { print $2 }'
          find /var/lib/postgresql/${MAJOR} -maxdepth 1 -name '*.new*'`);
            expect(online).toBe(origin === "new" || machine === first ? "main\n" : "");
          }
          if (writer === null) return;
          await awaitRows(writer);
          await expectRowsOn([first], writer);
        },
      );

      test("a resume completes it after a cut of each node in each step", async () => {
        const { cluster, workstation } = site;
        const first = cluster.machine("node1");
        await first.must(`${command} --detach`);
        const { steps } = (await getRun()).work!;
        for (const [at, step] of steps.entries()) {
          // The step's own node comes first: a hand-over goes on without the others
          for (const node of [step.node, ...NODES.filter((one) => one !== step.node)]) {
            const run = await cut(at, node);
            if (run.state === "halted") await first.must("quorate database resume --detach");
          }
        }
        await reach(Infinity);
        await first.must("quorate wait healthy --timeout 120");
        const sql =
          "create table if not exists numbers (number int); insert into numbers values (0)";
        workstation.must(`${clientOf(ADDRESS)} -c "${sql}"`);
        if (writer === null) return;
        await expectRowsOn(cluster.machines.values(), writer);
        report(`all copies have the ${writer.written().length} acknowledged rows`);
      });
    },
  );
}
