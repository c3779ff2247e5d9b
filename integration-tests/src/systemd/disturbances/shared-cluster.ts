/** One cluster for all tests of a file. */
import { afterAll, afterEach, beforeEach } from "vitest";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { type InitOptions, startSystemdCluster } from "../machines/cluster.ts";

/** The timeout for one test, and for building the cluster, on a busy machine. */
export const LIMIT_MS = 10 * 60_000;
/** The `pause-tolerance` that `quorate init` chooses in a container. */
export const TOLERANCE_MS = 10_000;
const RECOVERY_MS = 30_000;

/**
 * Registers the test hooks that start and stop the cluster, and returns a getter for use inside
 * tests. If a failed test broke the cluster, the next test gets a new cluster.
 */
export function shareCluster(options: InitOptions = {}): () => ObservedCluster {
  let cluster: ObservedCluster | null = null;
  const close = async (): Promise<void> => {
    await cluster?.close();
    cluster = null;
  };
  beforeEach(async () => {
    cluster ??= await startSystemdCluster(options);
  }, LIMIT_MS);
  afterEach(async ({ task }) => {
    if (cluster === null || task.result?.state !== "fail") return;
    const isHealthy = await cluster.settled(RECOVERY_MS).then(
      () => true,
      () => false,
    );
    if (!isHealthy) await close();
  }, LIMIT_MS);
  afterAll(close, LIMIT_MS);
  return () => {
    if (cluster === null) throw new Error("the shared cluster exists only while a test runs");
    return cluster;
  };
}
