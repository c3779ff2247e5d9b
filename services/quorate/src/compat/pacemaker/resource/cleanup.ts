/**
 * Implements `crm_resource --cleanup` and `--refresh`, which clear a resource's operation history
 * and probe the resource again.
 */
import { EXIT, failedResources, fetchCib } from "@quorate/cli";
import type { ResourceGiven } from "./parsed-flags.ts";
import { knownNode } from "./resolve-resource-and-node.ts";
import type { ToolContext } from "../tool.ts";

/** Cleans up the given resource or, by default, all failed resources. */
export async function cleanUp(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = given.value("resource");
  if (id !== null) return forget([id], given, context);
  const client = await context.cli.client();
  const node = given.value("node");
  if (node !== null) knownNode((await fetchCib(client)).root, node);
  const failed = await failedResources(client, node);
  if (failed.length === 0) context.cli.printLine("There are no failures to clean up");
  return forget(failed, given, context);
}

/** Refreshes the given resource or, by default, all resources. */
export async function refresh(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = given.value("resource");
  if (id !== null) return forget([id], given, context);
  const { resources } = await (await context.cli.client()).status();
  return forget(
    resources.map((one) => one.id),
    given,
    context,
  );
}

async function forget(
  ids: readonly string[],
  given: ResourceGiven,
  context: ToolContext,
): Promise<number> {
  const { cli } = context;
  context.actsAs("resource cleanup");
  const node = given.value("node");
  const where = node === null ? {} : { node };
  const client = await cli.client();
  for (const resource of ids) {
    await client.cleanup({ resource, by: cli.environment.user, ...where });
    cli.printLine(`Cleaned up ${resource} on ${node ?? "all nodes"}`);
  }
  return EXIT.ok;
}
