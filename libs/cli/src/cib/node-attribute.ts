/** Sets node attributes for `quorate node standby` and `crm_standby`. */
import { hasTransientAttribute, nodeOperation } from "@quorate/cib";
import type { Cli } from "../cli.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import { fetchCib } from "./live-cib.ts";

/**
 * Sets a permanent node attribute. Also deletes any transient attribute of the same name, because a
 * transient value would override the permanent value.
 */
export async function setNodeAttribute(
  cli: Cli,
  setting: { readonly node: string; readonly name: string; readonly value: string },
): Promise<void> {
  const client = await cli.client();
  const { root } = await fetchCib(client);
  const operation = nodeOperation(root, setting);
  if (operation === null)
    throw new CommandFailure(
      EXIT.notFound,
      `the CIB has no node ${setting.node}. \`quorate node list\` shows the nodes.`,
    );
  await client.cibApply(operation, cli.environment.user);
  if (hasTransientAttribute(root, setting.node, setting.name))
    await client.setAttribute({ node: setting.node, name: setting.name, value: null });
}
