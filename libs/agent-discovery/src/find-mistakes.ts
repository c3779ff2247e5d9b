/** Finds the likely mistakes in a change, for the command and for the policy-engine alike. */
import {
  type FactsOf,
  type XmlElement,
  agentWarnings,
  attribute,
  changedResources,
  definitionsOf,
  findResource,
  loadCib,
  plainParameters,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import type { AgentEnvironment } from "./remote-agents.ts";
import { programWarnings } from "./required-programs.ts";
import { type Refusals, refusals } from "./validate-parameters.ts";

export interface Mistakes extends Refusals {
  /** New findings of the schema and of the agents' metadata, such as a misspelt name. */
  readonly written: readonly Issue[];
  /** The programs that an agent needs, and that are not installed. */
  readonly programs: readonly Issue[];
}

export interface CheckedChange {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly factsOf: FactsOf;
  /** False for a CIB file, which may be meant for other machines. */
  readonly isLive: boolean;
  /** Lets the agents validate the parameters that have changed. */
  readonly validates: boolean;
}

export async function findMistakes(
  environment: AgentEnvironment,
  { before, after, factsOf, isLive, validates }: CheckedChange,
): Promise<Mistakes> {
  const findings = (root: XmlElement, other: XmlElement): readonly Issue[] => {
    const loaded = loadCib(root);
    const ofAgents = agentWarnings(root, changedResources(other, root), factsOf);
    return [...(loaded.ok ? loaded.value.issues : []), ...ofAgents];
  };
  const found = findings(after, before);
  const known = new Set((found.length === 0 ? [] : findings(before, after)).map(textOf));
  const changed = changedResources(before, after);
  // A resource with wrong parameters can still be stopped or unmanaged
  const reconfigured = changed.filter((one) => {
    const old = findResource(before, attribute(one, "id") ?? "");
    return old === null || parametersOf(before, old) !== parametersOf(after, one);
  });
  return {
    written: found.filter((issue) => !known.has(textOf(issue))),
    programs: isLive ? await programWarnings(environment, after, changed) : [],
    ...(await refusals(environment, after, isLive && validates ? reconfigured : [])),
  };
}

function parametersOf(root: XmlElement, resource: XmlElement): string {
  return JSON.stringify(plainParameters(root, [...definitionsOf(root, [resource]), resource]));
}

function textOf({ path, message }: Issue): string {
  return `${path} ${message}`;
}
