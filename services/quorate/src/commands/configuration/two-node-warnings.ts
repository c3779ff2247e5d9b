/** Warns if a change sets `two-node`, but the cluster still cannot fail over. */
import type { QuorateClient } from "@quorate/client";
import { isQuorateError } from "@quorate/core";

/** Call after a change has set `two-node`. */
export async function twoNodeWarnings(
  client: Pick<QuorateClient, "status">,
): Promise<readonly string[]> {
  const status = await client.status().catch((error: unknown) => {
    if (isQuorateError(error)) return null;
    throw error;
  });
  if (status === null) return ["cannot check whether two-node mode is on: see `quorate status`"];
  if (status.twoNodes === undefined)
    return ["two-node takes effect only while the cluster has two nodes and no witness"];
  return status.twoNodes.gaps.map(({ text, remedy }) => `${text}. ${remedy}`);
}
