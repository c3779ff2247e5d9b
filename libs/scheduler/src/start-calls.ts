/** Computes what an agent would be given if its resource started on a node. Pure. */
import { type Cib, makeElement, parseBoolean, withSection } from "@quorate/cib";
import { type NodeName, type ResourceId, type Steps, mapInSteps, runAtOnce } from "@quorate/core";
import { nodeContext } from "./model/cluster.ts";
import { leavesOf } from "./model/resource.ts";
import { readCluster, readClusterInSteps } from "./read/history/read-cluster.ts";
import { resourceParameters } from "./read/operations.ts";
import { cloneMeta } from "./report/graph.ts";

export interface StartCall {
  /** After the rules for this node, and including secrets. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  /** Set if it may migrate live. */
  readonly canMigrate?: true;
}

/**
 * Returns the call of each primitive that the node may check in advance, by configured id. That
 * excludes unmanaged primitives, and those with `node-checks=false`. The status is not read.
 */
export function startCalls(
  cib: Cib,
  nowMs: number,
  node: NodeName,
): ReadonlyMap<ResourceId, StartCall> {
  return runAtOnce(startCallsInSteps(cib, nowMs, node));
}

export function* startCallsInSteps(
  cib: Cib,
  nowMs: number,
  node: NodeName,
): Steps<ReadonlyMap<ResourceId, StartCall>> {
  const root = withSection(cib.root, makeElement("status"));
  const { cluster } = yield* readClusterInSteps({ ...cib, root }, nowMs);
  const own = cluster.nodes.find(({ name }) => name === node);
  const calls = new Map<ResourceId, StartCall>();
  if (own === undefined || own.maintenance) return calls;
  const context = nodeContext(cluster, own);
  yield* mapInSteps(cluster.resources.flatMap(leavesOf), (leaf) => {
    const isExempt = parseBoolean(leaf.meta.get("node-checks") ?? "") === false;
    if (isExempt || !leaf.managed || calls.has(leaf.configId)) return;
    calls.set(leaf.configId, {
      parameters: Object.fromEntries(resourceParameters(cluster, leaf, context)),
      meta: Object.fromEntries(cloneMeta(leaf)),
      ...(leaf.mayMigrate && { canMigrate: true }),
    });
  });
  return calls;
}

/** Returns the meta attributes from which each primitive's agent learns that it is in a clone. */
export function cloneMetaOf(cib: Cib, nowMs: number): ReadonlyMap<ResourceId, StartCall["meta"]> {
  const root = withSection(cib.root, makeElement("status"));
  const leaves = readCluster({ ...cib, root }, nowMs).cluster.resources.flatMap(leavesOf);
  return new Map(
    leaves.toReversed().map((leaf) => [leaf.configId, Object.fromEntries(cloneMeta(leaf))]),
  );
}
