/**
 * Tests near misses, in which a node is unresponsive but returns before it is declared lost. Checks
 * the diagnosed cause, the warning and the output of `quorate report`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { blockPortsDuring } from "./disturb.ts";
import { separateRoles } from "./find-dc-and-active-node.ts";
import { TOLERANCE_MS } from "./shared-cluster.ts";
import { beginTrial } from "./trial.ts";

const TYPE = "node.near-miss";
const DURATION_MS = TOLERANCE_MS * 0.6;

export function testNearMisses(shared: () => ObservedCluster): void {
  test("a long pause raises one warning unless it was announced, and is in the report", async () => {
    const cluster = shared();
    const { dc, active, spare } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    await cluster.machine(dc).must(`quorate node expect-pause ${spare} --for 1min`);
    await cluster.machine(spare).pauseDuring(() => sleep(DURATION_MS));
    await trial.recover();
    await cluster.machine(active).pauseDuring(() => sleep(DURATION_MS));
    const warning = await trial.waitFor({ type: TYPE, node: active });
    expect(Number(warning.data["durationMs"])).toBeGreaterThan(TOLERANCE_MS / 2);
    expect(warning.data["cause"]).not.toBe("network"); // the exact cause depends on the host's load
    expect(await trial.harm()).toEqual([]);
    expect(trial.events({ type: TYPE })).toEqual([warning]);
    const report = await cluster.machine(active).must(`quorate report /tmp/report.tgz >&2
      tar --extract --to-stdout --wildcards --file /tmp/report.tgz '*/near-misses.txt'`);
    expect(report).toMatch(new RegExp(`${active} did not run for \\d{4,} ms`));
    // Cancel the pause announcement, because it would otherwise also apply to the pauses of the
    // next test
    await cluster.machine(dc).must(`quorate node expect-pause ${spare} --cancel`);
  });

  test("a long network outage is attributed to the network", async () => {
    const cluster = shared();
    const trial = await beginTrial(cluster);
    await blockPortsDuring([...cluster.machines.keys()], () => sleep(DURATION_MS));
    const warning = await trial.waitFor({ type: TYPE });
    expect(warning.data["cause"]).toBe("network");
    await trial.recover();
  });
}
