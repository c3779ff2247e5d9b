/**
 * Announces that a node is about to pause, for example for a snapshot or a live migration.
 * `expectPause` and `cancelExpectedPause` need the operator role, and resolve when the change is
 * committed.
 */
import { randomUUID } from "node:crypto";
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  EXPECTED_PAUSE_MS_MAX,
  type NodeName,
  QuorateError,
  expectedPauseText,
} from "@quorate/core";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import type { QuorateClient } from "./client.ts";

/**
 * Announces a pause of a cluster member. For `durationMs` (at most an hour), missing heartbeats do
 * not cause the node to be declared lost, unless its fence device reports that it is powered off.
 * An earlier announcement is extended, but never shortened.
 */
export async function expectPause(
  client: Pick<QuorateClient, "status" | "setAttribute">,
  request: { readonly node: NodeName; readonly durationMs: number },
): Promise<void> {
  const { node, durationMs } = request;
  if (!(durationMs >= 1 && durationMs <= EXPECTED_PAUSE_MS_MAX)) {
    const limit = `longer than 0 and at most ${EXPECTED_PAUSE_MS_MAX / 60_000}min`;
    const message = `an expected pause must be ${limit}, got ${durationMs / 1_000}s`;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  const { online, state } = findNode(await client.status(), node);
  if (!online) {
    const message = `only a member of the cluster can announce a pause, and ${node} is ${state}`;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  const value = expectedPauseText(durationMs, randomUUID());
  await client.setAttribute({ node, name: EXPECTED_PAUSE_ATTRIBUTE, value });
}

/** Cancels a pause that `expectPause` announced. Also succeeds if no pause is announced. */
export async function cancelExpectedPause(
  client: Pick<QuorateClient, "status" | "setAttribute">,
  request: { readonly node: NodeName },
): Promise<void> {
  const { name: node } = findNode(await client.status(), request.node);
  await client.setAttribute({ node, name: EXPECTED_PAUSE_ATTRIBUTE, value: null });
}

function findNode({ nodes }: ClusterStatus, node: NodeName): NodeStatus {
  const found = nodes.find(({ name }) => name === node);
  if (found !== undefined) return found;
  const known = nodes.map(({ name }) => name).join(", ");
  throw new QuorateError("QUORATE_NOT_FOUND", `the cluster has no node ${node}; it has ${known}`);
}
