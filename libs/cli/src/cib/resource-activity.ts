/** Tells which resources are active or have failed, and waits for them to stop or start. */
import { type Cib, attribute, descendants, findResource } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { readState } from "@quorate/scheduler";
import type { Cli } from "../cli.ts";
import { type PollOptions, pollUntil } from "../poll-until.ts";
import { fetchCib } from "./live-cib.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

export interface Activity {
  /** The primitives within the resources that are active, or that have an action in progress. */
  readonly active: readonly string[];
  /** The primitives that run without a failure, one entry for each instance. */
  readonly running: readonly string[];
}

export function activityOf(cli: Cli, cib: Cib, ids: readonly string[]): Activity {
  const parts = ids.flatMap((id) => {
    const resource = findResource(cib.root, id);
    return resource === null ? [] : [...descendants(resource)].map((one) => attribute(one, "id"));
  });
  const instances = readState(cib, cli.environment.wallMs()).resources.filter(
    ({ configId, runningOn }) => parts.includes(configId) && runningOn.length > 0,
  );
  const healthy = instances.filter(
    ({ failed, pendingTask }) => !failed && (pendingTask ?? "Monitoring") === "Monitoring",
  );
  return {
    active: [...new Set(instances.map(({ configId }) => configId))],
    running: healthy.map(({ configId }) => configId),
  };
}

/** Returns false if the condition does not hold in time, or if the wait is aborted. */
export async function awaitActivity(
  cli: Cli,
  ids: readonly string[],
  { isReached, ...options }: PollOptions & { readonly isReached: (now: Activity) => boolean },
): Promise<boolean> {
  const poll = async (): Promise<true | null> =>
    isReached(activityOf(cli, await fetchCib(await cli.client()), ids)) || null;
  return (await pollUntil(poll, options)) !== null;
}

/** Returns the resources that have a failure on the node, or on any node if it is null. */
export async function failedResources(
  client: QuorateClient,
  node: string | null,
): Promise<readonly string[]> {
  const { nodes, failCounts, failedOperations } = await client.status();
  const failed = [...failCounts, ...failedOperations]
    .filter((one) => node === null || one.node === node)
    .map(({ resource }) => resource.replace(/:\d+$/, ""));
  if (failed.length === 0 && node !== null && !nodes.some(({ name }) => name === node))
    throw new CommandFailure(EXIT.notFound, `there is no node ${node}; see \`quorate node list\``);
  return [...new Set(failed)];
}
