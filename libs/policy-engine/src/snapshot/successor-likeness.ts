/** Compares a configured primitive with a deleted one, whose new name it may be. */
import { type Cib, type XmlElement, configurationOf } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { Definition } from "@quorate/executor";
import { type DeletedPrimitive, elementOf } from "@quorate/replica";
import { configuredDefinition, definitionOf } from "../resource-state/configured-definition.ts";
import { mayBeName } from "../resource-state/looks.ts";

interface Identity {
  readonly agent: string;
  readonly parameters: string;
  /** The agent's type, and the parameter values that may name a device, address or service. */
  readonly names: ReadonlySet<string>;
}

const CONFIGURED = new WeakMap<XmlElement, Map<ResourceId, Identity>>();
const DELETED = new WeakMap<DeletedPrimitive, Identity>();

/** Returns what the two have in common. Equal parameters count only with an equal agent. */
export function likenessOf(
  cib: Cib,
  id: ResourceId,
  deleted: DeletedPrimitive,
): "none" | "agent" | "parameters" {
  const old = deletedIdentity(deleted);
  const { agent, parameters } = configuredIdentity(configurationOf(cib.root), id);
  if (agent !== old.agent) return "none";
  return parameters === old.parameters ? "parameters" : "agent";
}

/** True if the two may manage the same thing through different agents. */
export function sharesName(cib: Cib, id: ResourceId, deleted: DeletedPrimitive): boolean {
  const { names } = configuredIdentity(configurationOf(cib.root), id);
  return [...deletedIdentity(deleted).names].some((name) => names.has(name));
}

function deletedIdentity(deleted: DeletedPrimitive): Identity {
  if (!DELETED.has(deleted))
    DELETED.set(deleted, identityOf(definitionOf(elementOf(deleted.definition))));
  return DELETED.get(deleted)!;
}

function configuredIdentity(configuration: XmlElement, id: ResourceId): Identity {
  const known = CONFIGURED.get(configuration) ?? new Map<ResourceId, Identity>();
  CONFIGURED.set(configuration, known);
  if (!known.has(id)) known.set(id, identityOf(configuredDefinition(configuration, id)!));
  return known.get(id)!;
}

function identityOf({ agent, parameters }: Definition): Identity {
  return {
    names: new Set([agent.type, ...Object.values(parameters)].filter(mayBeName)),
    agent: [agent.class, agent.provider ?? "", agent.type].join(":"),
    parameters: Object.entries(parameters)
      .map((pair) => JSON.stringify(pair))
      .sort()
      .join(),
  };
}
