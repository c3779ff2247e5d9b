/** Names the unmanaged resources that a node keeps running after it has left the cluster. */
import { attribute } from "@quorate/cib";
import { type Cli, fetchCib } from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import { configuredId, historyOf, isActive, nodeState } from "@quorate/replica";

/**
 * Returns a sentence about them, or null if there are none. Reads the history, because without
 * fencing the status leaves out the resources of a node that has left at the system's shutdown.
 */
export async function leftRunningText(cli: Cli, node: string): Promise<string | null> {
  const cib = await fetchCib(await cli.client()).catch((error: unknown) => {
    if (isQuorateError(error)) return null;
    throw error;
  });
  if (cib === null) return `Unmanaged resources may still run on ${node}: the CIB cannot be read`;
  const state = nodeState(cib, node);
  const ids = (state === null ? [] : historyOf(state))
    .filter((history) => isActive(history) && attribute(history, "class") !== "stonith")
    .map((history) => configuredId(attribute(history, "id") ?? ""));
  if (ids.length === 0) return null;
  return (
    `Left running on ${node}: ${[...new Set(ids)].toSorted().join(", ")}. The cluster does not stop ` +
    `unmanaged resources, so stop them by hand before you power ${node} off`
  );
}
