/** Implements `crm_resource --fail`, which makes the cluster recover a resource as if it failed. */
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { FAILURE_REQUEST } from "@quorate/core";
import { historyOf } from "../mon/history.ts";
import type { ToolContext } from "../tool.ts";
import type { ResourceGiven } from "./parsed-flags.ts";
import { knownNode, resourceId, resourcePath } from "./resolve-resource-and-node.ts";

export async function fail(given: ResourceGiven, { cli, cibFile }: ToolContext): Promise<number> {
  const id = resourceId(given);
  if (cibFile !== null) {
    const message = "--fail needs a running cluster; for a file, use crm_simulate --op-inject";
    throw new CommandFailure(EXIT.usage, message);
  }
  const client = await cli.client();
  const [status, cib] = [await client.status(), await fetchCib(client)];
  if (resourcePath(cib.root, id).at(-1)?.name !== "primitive") {
    throw new CommandFailure(EXIT.usage, `${id} is not a primitive: name one of its members`);
  }
  const node = knownNode(cib.root, given.value("node") ?? status.node);
  // The history of an anonymous clone has no instance numbers
  const isRecorded = historyOf(cib, node).some(({ resource }) => resource === id);
  const value = isRecorded ? id : id.replace(/:\d+$/, "");
  await client.setAttribute({ node, name: FAILURE_REQUEST, value });
  return EXIT.ok;
}
