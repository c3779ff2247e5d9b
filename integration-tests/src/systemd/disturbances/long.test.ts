/** Runs the long disturbances that need only default settings, on one cluster. */
import { describe } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { testLongOutages } from "./long-outages.ts";
import { testNearMisses } from "./near-misses.ts";
import { testRandomPauses } from "./random-pauses.ts";
import { LIMIT_MS, shareCluster } from "./shared-cluster.ts";
import { testSuspects } from "./suspects.ts";

describe.runIf(HAS_MACHINES)("long disturbances", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster();
  // First, because an earlier near miss would suppress their warnings for ten minutes
  describe("near misses", () => testNearMisses(shared));
  describe("random pauses", () => testRandomPauses(shared));
  describe("suspect nodes", () => testSuspects(shared));
  // Last, because they change the configuration of the nodes
  describe("long outages", () => testLongOutages(shared));
});
