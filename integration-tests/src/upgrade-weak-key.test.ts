/**
 * Upgrades a cluster of the last release whose key was imported from no secret. Run it with
 * `npm run test:upgrade`, which first builds that release.
 */
import { FEATURE_LEVEL } from "@quorate/core";
import { importedSecrets } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import {
  NEW_RELEASE,
  OLD,
  RESTART_ORDER,
  oldRelease,
  restartService,
} from "./testbed/rolling-upgrade.ts";
import { STEP_TIMEOUT_MS, startTestCluster } from "./testbed/test-cluster.ts";

const NODES = ["node3", "node2", "node1"];
const POLL = { timeout: STEP_TIMEOUT_MS, interval: 250 };

test.runIf(OLD !== "")(
  "a computable key is critical from the first upgraded node on, and holds no step",
  async () => {
    const old = new Set(NODES);
    const cluster = await startTestCluster({
      nodes: NODES.length,
      groups: 1,
      programs: "services",
      clusterKey: importedSecrets("", "test")("cluster key"),
      releaseOf: (node) => (old.has(node) ? oldRelease() : NEW_RELEASE),
    });
    onTestFinished(() => cluster.close());
    const mark = cluster.events.mark();
    const isCritical = async (node: string): Promise<boolean> =>
      (await cluster.status("node1")).conditions.some(
        (one) => one.kind === "weak-key" && one.node === node && one.severity === "critical",
      );
    for (const node of NODES) {
      old.delete(node);
      for (const program of RESTART_ORDER) await restartService(cluster, node, program);
      await expect.poll(() => isCritical(node), POLL).toBe(true);
      expect(await cluster.cli(node, "wait", "healthy")).toMatchObject({ code: 0 });
    }
    expect(await cluster.cli("node1", "upgrade", "finish")).toMatchObject({ code: 0 });
    expect((await cluster.status("node1")).featureLevel).toBe(FEATURE_LEVEL);
    const harm = /^(?:node\.lost|fencing\.|resource\.(?:stopped|failed))/;
    expect(cluster.events.find({ after: mark }).filter(({ type }) => harm.test(type))).toEqual([]);
  },
  8 * STEP_TIMEOUT_MS,
);
