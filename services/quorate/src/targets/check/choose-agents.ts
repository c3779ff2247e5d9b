/** Gives the names of 2007 their agents, before XML is sent to a cluster, or imported. */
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

interface GivenXml {
  readonly name: string;
  readonly text: string;
  /** Returns the resources that keep their agents. Default: those of the running cluster. */
  readonly stored?: () => Promise<readonly XmlElement[]>;
}

/** Prints each choice. Returns null if no agent changes, and otherwise the upgraded XML. */
export async function withChosenAgents(
  cli: Cli,
  { name, text, stored: readStored = () => liveResources(cli) }: GivenXml,
  upgrade: (given: XmlElement) => XmlElement,
): Promise<XmlElement | null> {
  const parsed = parseXml(text);
  const given = parsed.ok ? withCanonicalCase(parsed.value) : null;
  if (given === null || heartbeatNamed(given).length === 0) return null;
  const stored = await readStored();
  const upgraded = upgrade(given);
  const { xml, notes } = await chooseHeartbeatAgents(cli.environment, { given, upgraded, stored });
  for (const note of notes) cli.environment.writeError(`${issueLine(name, note)}\n`);
  return xml === upgraded ? null : xml;
}

async function liveResources(cli: Cli): Promise<readonly XmlElement[]> {
  return resourcesOf((await fetchCib(await cli.client(), { latest: true })).root);
}
