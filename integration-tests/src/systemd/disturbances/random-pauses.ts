/**
 * Tests that random pauses and network outages shorter than `pause-tolerance` cause no fencing and
 * no restart. `npm run endurance -- --pauses` sets the number of interruptions and the seed.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { seconds } from "../../workloads/schedule.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { blockPortsDuring } from "./disturb.ts";
import { type Interruption, planInterruptions } from "./pause-plan.ts";
import { activeNode, dcNode } from "./find-dc-and-active-node.ts";
import { LIMIT_MS } from "./shared-cluster.ts";
import { beginTrial } from "./trial.ts";

const SEED = Number(process.env["QUORATE_PAUSES_SEED"] ?? "1");
const COUNT = Number(process.env["QUORATE_PAUSES_ROUNDS"] ?? "5");
const ROUND_MS_MAX = 60_000;

export function testRandomPauses(shared: () => ObservedCluster): void {
  const timeout = LIMIT_MS + COUNT * ROUND_MS_MAX;

  test(`${COUNT} pauses and outages of seed ${SEED} do no harm`, { timeout }, async () => {
    const cluster = shared();
    await cluster.machine("node1").must("quorate property set pause-tolerance=10s");
    const plan = planInterruptions({ seed: SEED, count: COUNT, nodeCount: cluster.machines.size });
    const again = `npm run endurance -- --pauses --seed ${SEED} --rounds ${COUNT}`;
    const trial = await beginTrial(cluster);
    for (const [index, interruption] of plan.entries()) {
      const description = await interrupt(cluster, interruption);
      const { gapMs } = interruption;
      const line = `${String(index + 1).padStart(3)} ${description.padEnd(52)}`;
      if (gapMs !== null && index < plan.length - 1) {
        process.stdout.write(`${line} the next follows in ${seconds(gapMs)} s\n`);
        await sleep(gapMs);
        continue;
      }
      const harm = await trial.harm();
      process.stdout.write(`${line} ${harm.length === 0 ? "no fencing, no restart" : "WRONG"}\n`);
      expect(harm, again).toEqual([]);
    }
  });
}

/** Performs the interruption, and returns a description of it. */
async function interrupt(cluster: ObservedCluster, interruption: Interruption): Promise<string> {
  const { kind, target, anyIndex, durationMs } = interruption;
  const nodes = [...cluster.machines.keys()];
  const wait = (): Promise<void> => sleep(durationMs);
  const what = `${kind}, ${seconds(durationMs)} s`;
  if (kind === "switch outage") {
    await blockPortsDuring(nodes, wait);
    return what;
  }
  const any = nodes[anyIndex]!;
  const roles = { dc: await dcNode(cluster), active: await activeNode(cluster), any };
  const node = nodes.includes(roles[target]) ? roles[target] : any; // there may be no DC just now
  if (kind === "pause") await cluster.machine(node).pauseDuring(wait);
  else await blockPortsDuring([node], wait);
  return `${what}, ${node}${node === roles.dc ? ", DC" : ""}${node === roles.active ? ", active" : ""}`;
}
