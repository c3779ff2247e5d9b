/** Finds the DC and the node that runs the group `web`, and moves the group. */
import { expect } from "vitest";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const MOVE_MS = 2 * 60_000;

export interface Roles {
  readonly dc: string;
  /** The node that runs the group `web`. This node is never the DC. */
  readonly active: string;
  /** The node that is not the DC and does not run the group. */
  readonly spare: string;
}

/**
 * Returns a different node for each role (DC, active, spare). Moves the group off the DC if
 * necessary.
 */
export async function separateRoles(cluster: ObservedCluster): Promise<Roles> {
  await cluster.settled();
  const dc = await dcNode(cluster);
  const others = [...cluster.machines.keys()].filter((name) => name !== dc);
  if ((await activeNode(cluster)) === dc) await moveGroup(cluster, others[0]!);
  const active = await activeNode(cluster);
  return { dc, active, spare: others.find((name) => name !== active)! };
}

/** Moves the group and clears the constraint. Stickiness keeps the group on the node. */
export async function moveGroup(cluster: ObservedCluster, node: string): Promise<void> {
  if ((await activeNode(cluster)) === node) return;
  await cluster.machine(node).must(`quorate resource move web ${node}`);
  await expect.poll(() => activeNode(cluster), { timeout: MOVE_MS }).toBe(node);
  await cluster.machine(node).must("quorate resource clear web");
  await cluster.settled();
}

/** Returns the node that runs nginx, or "nowhere" if no node does. `asked` is the node to query. */
export async function activeNode(cluster: ObservedCluster, asked?: string): Promise<string> {
  const { resources } = await cluster.status(asked);
  return resources.find(({ id }) => id === "web")?.children.at(-1)?.nodes[0] ?? "nowhere";
}

/** Returns the DC, or "none" during an election. `asked` is the node to query. */
export async function dcNode(cluster: ObservedCluster, asked?: string): Promise<string> {
  return (await cluster.status(asked)).dc ?? "none";
}
