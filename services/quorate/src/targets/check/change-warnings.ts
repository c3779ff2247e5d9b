/**
 * Checks an XML change to the CIB against the agents of the resources that the change adds or
 * modifies. Problems are warnings, never errors, so that scripts that send such changes keep
 * working.
 */
import {
  type Cib,
  type XmlElement,
  agentWarnings,
  applyOperation,
  changedResources,
  configurationOf,
  definitionsOf,
  misreadWarnings,
  parseCib,
  withoutPlaces,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import type { CibOperation, CibSection } from "@quorate/wire";
import {
  bootIssues,
  conflictWarnings,
  missingDeviceIssues,
  nodeAddressIssues,
} from "@quorate/health";
import { overwrittenState, warningOf } from "@quorate/operations";
import type { Cli } from "@quorate/cli";
import { askAgents, pvfs2Warnings } from "@quorate/agent-discovery";
import { targetOf } from "../cib-target.ts";
import { fetchNodeEvidence } from "../node-evidence.ts";
import { isRunByAgent } from "../run-by-agent.ts";

const WITH_RESOURCES: ReadonlySet<CibSection> = new Set(["all", "configuration", "resources"]);
const WITH_MOUNTS: ReadonlySet<CibSection> = new Set([...WITH_RESOURCES, "rsc_defaults"]);
const WITH_OPTIONS: ReadonlySet<CibSection> = new Set([
  ...WITH_MOUNTS,
  "crm_config",
  "op_defaults",
]);
const WITH_STATE: ReadonlySet<CibSection> = new Set([
  "all",
  "configuration",
  "constraints",
  "crm_config",
  "nodes",
]);

/**
 * Returns only the warnings that the change introduces. Positions refer to the XML text of the
 * change. A caller that has checked the disks of a whole plan sets `checksDisks` to false.
 */
export async function changeWarnings(
  cli: Cli,
  operation: CibOperation,
  { checksDisks = true }: { readonly checksDisks?: boolean } = {},
): Promise<readonly Issue[]> {
  const { agentDirectories } = cli.environment;
  // Skip the check if this command was called by a resource agent, because that agent's operation
  // must not wait for other agents.
  const isByAgent = isRunByAgent(cli);
  const isAsking = agentDirectories?.length !== 0 && !isByAgent;
  const asksAgents =
    isAsking && operation.kind !== "delete" && WITH_RESOURCES.has(operation.section);
  const replaces = operation.kind === "replace" && !isByAgent && WITH_STATE.has(operation.section);
  const mayMount = checksDisks && !isByAgent && WITH_MOUNTS.has(operation.section);
  const hasOptions = !isByAgent && WITH_OPTIONS.has(operation.section);
  if (!asksAgents && !replaces && !hasOptions) return [];
  const present = await presentCib(cli);
  if (present === null) return [];
  const forced = operation.kind === "replace" ? { ...operation, force: true } : operation;
  const changed = applyOperation(present, forced);
  if (!changed.ok) return []; // the cluster will reject the change and say why
  const [before, after] = [present.root, changed.value.root];
  const ofState = replaces ? overwrittenState(before, after) : [];
  const ofConflicts = mayMount ? conflictWarnings({ before, after }, cli.environment.wallMs()) : [];
  const ofAgents = asksAgents ? await newAgentWarnings(cli, before, after) : [];
  const ofValues = hasOptions ? newMisreadWarnings(before, after) : [];
  return [...[...ofState, ...ofConflicts].map(warningOf), ...ofValues, ...ofAgents];
}

function newMisreadWarnings(before: XmlElement, after: XmlElement): readonly Issue[] {
  const known = new Set(misreadWarnings(configurationOf(before)).map(({ message }) => message));
  return misreadWarnings(configurationOf(after)).filter(({ message }) => !known.has(message));
}

async function newAgentWarnings(
  cli: Cli,
  before: XmlElement,
  after: XmlElement,
): Promise<readonly Issue[]> {
  const resources = changedResources(before, after);
  const { factsOf } = await askAgents(cli.environment, definitionsOf(after, resources));
  const ids = new Set(resources.map((one) => one.attributes["id"]));
  const old = changedResources(after, before).filter((one) => ids.has(one.attributes["id"]));
  const known = new Set(agentWarnings(before, old, factsOf).map(({ message }) => message));
  const { client, file } = await targetOf(cli, undefined);
  const [evidence, isFile] = [await fetchNodeEvidence(client, { before, after }), file !== null];
  return [
    ...agentWarnings(after, resources, factsOf).filter(({ message }) => !known.has(message)),
    ...nodeAddressIssues({ before, after }, evidence.nodeAddresses),
    ...(isFile ? [] : missingDeviceIssues({ before, after }, evidence.deviceReports)),
    ...bootIssues({ before, after }, evidence.deviceReports),
    ...(await pvfs2Warnings(cli.environment, { before, after, isLive: true })),
  ];
}

/**
 * Returns the live CIB, or null if it cannot be fetched. The error is ignored here, because it is
 * reported later, when the change is sent.
 */
async function presentCib(cli: Cli): Promise<Cib | null> {
  const client = await cli.client();
  const answer = await client.cibQuery("all").catch(() => null);
  const loaded = answer === null ? null : parseCib(answer.xml);
  if (loaded?.ok !== true) return null;
  const { cib } = loaded.value;
  return { ...cib, root: withoutPlaces(cib.root) };
}
