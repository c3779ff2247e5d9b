/**
 * A hung or killed service is noticed while its node runs services of this version and of the last
 * release, with the default dead time. Run it with `npm run test:upgrade`.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NEW_RELEASE, OLD, oldRelease } from "./testbed/rolling-upgrade.ts";
import { SIGNALLING, ServiceLiveness, TOLERANT } from "./testbed/service-liveness.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
let liveness: ServiceLiveness;
/** The services of node2 that run this version. */
let upgraded: readonly string[] = [];

describe.runIf(OLD !== "")("two versions on one node", { timeout: 10 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: 3,
      groups: 0,
      properties: TOLERANT,
      programs: "services",
      releaseOf: (node) => ({
        program: (name) =>
          (node === "node2" && upgraded.includes(name) ? NEW_RELEASE : oldRelease()).program(name),
      }),
    });
    liveness = await ServiceLiveness.observe(cluster);
  }, 5 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await liveness?.close();
    await cluster?.close();
  });

  test.each([
    { name: "nothing is upgraded yet", services: [] },
    { name: "only membership is upgraded", services: ["membership"] },
    { name: "all three services are upgraded", services: SIGNALLING },
    { name: "membership is rolled back", services: ["policy-engine", "executor"] },
  ])("$name", async ({ services }) => {
    const changed = SIGNALLING.filter((one) => upgraded.includes(one) !== services.includes(one));
    upgraded = services;
    for (const service of changed) await liveness.kill(service);
    for (const service of SIGNALLING) await liveness.hang(service);
    await liveness.rests();
    expect(liveness.losses()).toEqual([]);
  });
});
