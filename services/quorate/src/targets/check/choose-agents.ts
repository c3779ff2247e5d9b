/** Gives the names of 2007 their agents, before XML is sent to a running cluster. */
import { chooseHeartbeatAgents } from "@quorate/agent-discovery";
import {
  type XmlElement,
  heartbeatNamed,
  parseXml,
  resourcesOf,
  withCanonicalCase,
} from "@quorate/cib";
import { type Cli, fetchCib } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";

/** Prints each choice. Returns null if no agent changes, and otherwise the upgraded XML. */
export async function withChosenAgents(
  cli: Cli,
  { name, text }: { readonly name: string; readonly text: string },
  upgrade: (given: XmlElement) => XmlElement,
): Promise<XmlElement | null> {
  const parsed = parseXml(text);
  const given = parsed.ok ? withCanonicalCase(parsed.value) : null;
  if (given === null || heartbeatNamed(given).length === 0) return null;
  const stored = resourcesOf((await fetchCib(await cli.client(), { latest: true })).root);
  const upgraded = upgrade(given);
  const { xml, notes } = await chooseHeartbeatAgents(cli.environment, { given, upgraded, stored });
  for (const note of notes) cli.environment.writeError(`${issueLine(name, note)}\n`);
  return xml === upgraded ? null : xml;
}
