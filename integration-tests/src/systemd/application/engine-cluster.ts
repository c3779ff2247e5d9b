/** Three machines with Docker and Podman, and a cluster that has only its fence device. */
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { STEP_MS } from "../docs-page-runner.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { images } from "../machines/images.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { LAYER } from "../machines/overlay.ts";

/** Registers the hooks that start and close the cluster. The result returns it to the tests. */
export function useEngineCluster(programs: "services" | "node"): () => ObservedCluster {
  let cluster: ObservedCluster;
  beforeAll(async () => {
    const extraLayer = join(images()!.engines, LAYER);
    cluster = await startSystemdCluster({ extraLayer, programs, commands: [] });
  }, STEP_MS);
  afterAll(() => cluster?.close());
  return () => cluster;
}

/** Returns the node of a resource that is a group's member, or in no group. */
export async function nodeOf(cluster: ObservedCluster, resource: string): Promise<string> {
  const all = (await cluster.status()).resources.flatMap((one) => [one, ...one.children]);
  const [node] = all.find(({ id }) => id === resource)?.nodes ?? [];
  if (node === undefined) throw new Error(`${resource} runs nowhere`);
  return node;
}
