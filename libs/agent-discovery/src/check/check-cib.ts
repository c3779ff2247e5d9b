/**
 * Implements `quorate cib verify`: validates the document, checks it against the agents, and
 * collects scheduler warnings.
 */
import {
  type XmlElement,
  agentWarnings,
  attribute,
  configurationOf,
  definitionsOf,
  documentTimeMs,
  misreadWarnings,
  resourcesOf,
  timeoutWarnings,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  allFenceDevices,
  declaredActionsOf,
  mergeReadings,
  publishedReadings,
} from "@quorate/fencing-gateway";
import { askAgents } from "../agent-metadata.ts";
import { alertAgentWarnings } from "../alert-agents.ts";
import { askFenceAgents } from "../fence-agents.ts";
import type { AgentEnvironment } from "../remote-agents.ts";
import { programWarnings } from "../required-programs.ts";
import { type Checked, checkText } from "./check-text.ts";
import { schedulerWarnings } from "./scheduler-warnings.ts";

export interface CheckEnvironment extends AgentEnvironment {
  wallMs(): number;
  /** These nodes need no fence device. The CIB does not identify them. */
  readonly witnesses?: readonly NodeName[];
}

/**
 * Like `checkCib`, but also reports programs that agents need and that are not installed. Use this
 * only for the live CIB, because a CIB file may be meant for other machines.
 */
export async function checkRunningCib(
  environment: CheckEnvironment,
  text: string,
): Promise<Checked> {
  const { cib, issues, written } = await checkCib(environment, text, true);
  if (cib === null) return { cib, issues, written };
  const programs = await programWarnings(environment, cib.root, resourcesOf(cib.root));
  return { cib, issues: [...issues, ...programs], written };
}

/**
 * Checks a CIB given as text or as a parsed tree. If `live` is true, also runs the checks that
 * apply to a running cluster. `ids` limits which resources and templates are checked against their
 * agents (default: all).
 */
export async function checkCib(
  environment: CheckEnvironment,
  source: string | XmlElement,
  live: boolean,
  ids?: ReadonlySet<string>,
): Promise<Checked> {
  const { cib, issues, written } = await checkWithAgents(environment, source, live);
  if (cib === null) return { cib, issues, written };
  const { root } = cib;
  const isAsked = (one: XmlElement): boolean => ids?.has(attribute(one, "id") ?? "") ?? true;
  const resources = resourcesOf(root).filter(isAsked);
  const definitions = definitionsOf(root, resources);
  const { advice, factsOf } = await askAgents(environment, definitions);
  const ofParameters = agentWarnings(root, resources, factsOf);
  const ofAgents = [...ofParameters, ...timeoutWarnings(root, advice)];
  const ofAlerts = live ? await alertAgentWarnings(root) : [];
  const nowMs = documentTimeMs(cib) ?? environment.wallMs();
  const ofValues = misreadWarnings(configurationOf(root));
  const ofScheduler = schedulerWarnings(cib, nowMs);
  const found = [...issues, ...ofValues, ...ofAgents, ...ofAlerts, ...ofScheduler];
  return { cib, issues: found, written: [...written, ...ofValues, ...ofParameters] };
}

/** Validates the CIB against the actions that the locally installed fence agents support. */
async function checkWithAgents(
  environment: CheckEnvironment,
  source: string | XmlElement,
  live: boolean,
): Promise<Checked> {
  const { witnesses = [] } = environment;
  const checked = checkText(source, live, { witnesses });
  const devices = checked.cib === null ? [] : allFenceDevices(checked.cib.root);
  const agents = devices.map(({ agent }) => agent);
  const reported = await askFenceAgents(environment, agents);
  const local = [...reported].flatMap(([agent, metaData]) => {
    const declared = declaredActionsOf(metaData.actions);
    return declared === null ? [] : [[agent, declared] as const];
  });
  if (checked.cib === null || local.length === 0) return checked;
  const readings = mergeReadings([publishedReadings(checked.cib.root), new Map(local)]);
  return checkText(source, live, { readings, witnesses });
}
