/**
 * Implements `crm_resource -q` (print a resource's XML), `-D` (delete it) and `-Y` (explain its
 * placement).
 */
import { attribute, makeElement, serializeXml } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import { Draft, constraintsOn, keepingSharedParts, orRefusal } from "@quorate/operations";
import { renderResources } from "@quorate/status-view";
import type { ResourceGiven } from "./parsed-flags.ts";
import { readMonView } from "../mon/read-view.ts";
import type { ToolContext } from "../tool.ts";
import { resourceId, resourcePath } from "./resolve-resource-and-node.ts";

export async function printXml(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = resourceId(given);
  const { cib, resources, nodes } = await readMonView(context);
  const owner = resourcePath(cib.root, id).at(-1)!;
  const own = resources.filter((one) => one.id === attribute(owner, "id"));
  const lines = renderResources(own, { depth: 0, inactive: true, nodes });
  const state = lines.map((line) => `${line.replace(/^\* /, "")}\n`).join("");
  // Do not wrap the output, because scripts parse it.
  context.cli.environment.write(`${state}Resource XML:\n${serializeXml(owner, { indent: true })}`);
  return EXIT.ok;
}

export async function removeResource(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { cli } = context;
  const id = resourceId(given);
  const type = given.value("type");
  if (type === null)
    throw new CommandFailure(EXIT.usage, "You need to specify a resource type with -t");
  context.actsAs("cib delete");
  const client = await cli.client();
  const { cib } = await readMonView(context);
  const owner = resourcePath(cib.root, id).at(-1)!;
  if (owner.name !== type) {
    throw new CommandFailure(EXIT.notFound, `${id} is a ${owner.name}, not a ${type}`);
  }
  const draft = new Draft(cib.root);
  const bound = constraintsOn(draft, id);
  if (bound.length > 0) {
    const message = `${id} is named in the constraints ${bound.join(", ")}: remove them first`;
    throw new CommandFailure(EXIT.configuration, message);
  }
  const shared = orRefusal(() => keepingSharedParts(draft, () => draft.find(id)?.remove()));
  if (!shared.ok) throw new CommandFailure(EXIT.configuration, shared.error.message);
  const xml = serializeXml(makeElement(type, { id: attribute(owner, "id") ?? id }));
  await client.cibApply({ kind: "delete", section: "resources", xml }, cli.environment.user);
  return EXIT.ok;
}

export async function explain(given: ResourceGiven, { cli }: ToolContext): Promise<number> {
  const resource = resourceId(given);
  const node = given.value("node");
  const { lines } = await (
    await cli.client()
  ).why({ resource, ...(node === null ? {} : { node }) });
  for (const line of lines) cli.printLine(line);
  return EXIT.ok;
}
