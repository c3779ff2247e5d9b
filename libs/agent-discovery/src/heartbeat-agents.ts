/**
 * Chooses the agents for the names of 2007 in XML that is about to be loaded: an OCF agent without
 * a provider, `ocf:external:Filesystem`, and `ocf:heartbeat:IPaddr`. The schema upgrade cannot do
 * that, because replicas apply it too, and know no installed agents.
 */
import {
  type XmlElement,
  agentName,
  attribute,
  children,
  heartbeatNamed,
  withAttribute,
  withChildren,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { findAgent } from "./installed-agents.ts";
import { type AgentUse, ownAgentFor } from "./preferred-agent.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

export interface LoadedXml {
  /** The document or fragment as it was parsed, with its places. */
  readonly given: XmlElement;
  /** The same in the current schema. */
  readonly upgraded: XmlElement;
  /** The cluster's resources, which keep their agents. */
  readonly stored: readonly XmlElement[];
}

export interface ChosenAgents {
  /** `upgraded` itself, if no agent changes. */
  readonly xml: XmlElement;
  readonly notes: readonly Issue[];
}

interface Choice {
  readonly provider: string;
  readonly type: string;
  readonly note: string;
}

/**
 * The CIBs of 2007 name no interface. Today's IPaddr then assumes eth0, and it needs ifconfig.
 * IPaddr2 finds the interface in the routing table.
 */
const SUCCESSORS: ReadonlyMap<string, string> = new Map([["IPaddr", "IPaddr2"]]);

export async function chooseHeartbeatAgents(
  environment: AgentEnvironment,
  { given, upgraded, stored }: LoadedXml,
): Promise<ChosenAgents> {
  // The upgrade adds providers and may change ids, but it keeps each element's place
  const places = new Set(heartbeatNamed(given).map(placeOf));
  const storedById = new Map(stored.map((one) => [attribute(one, "id"), one]));
  const notes: Issue[] = [];
  async function visit(element: XmlElement, isCloned: boolean): Promise<XmlElement> {
    if (element.name !== "primitive") {
      const inner: XmlElement[] = [];
      for (const one of element.children)
        inner.push(await visit(one, isCloned || element.name === "clone"));
      const isSame = inner.every((one, at) => one === element.children[at]);
      return isSame ? element : withChildren(element, inner);
    }
    const { id = "", provider, type = "" } = element.attributes;
    if (provider === undefined || !places.has(placeOf(element))) return element;
    const choice =
      storedChoice(storedById.get(id), { provider, type }) ??
      (await choiceFor(environment, element, { parameters: pairsOf(element), isCloned }));
    if (choice === null) return element;
    const message = `${id} ${choice.note}`;
    notes.push({ severity: "warning", path: "", place: element.place, message });
    if (choice.provider === provider && choice.type === type) return element;
    return withAttribute(withAttribute(element, "provider", choice.provider), "type", choice.type);
  }
  return { xml: places.size === 0 ? upgraded : await visit(upgraded, false), notes };
}

function storedChoice(old: XmlElement | undefined, given: Omit<Choice, "note">): Choice | null {
  if (old?.attributes["class"] !== "ocf") return null;
  const { provider = given.provider, type = "" } = old.attributes;
  if (type !== given.type && type !== SUCCESSORS.get(given.type)) return null;
  return { provider, type, note: `keeps ${agentName(old)}` };
}

async function choiceFor(
  environment: AgentEnvironment,
  primitive: XmlElement,
  use: AgentUse,
): Promise<Choice | null> {
  const { provider = "", type = "" } = primitive.attributes;
  const name = agentName(primitive);
  const ownType = SUCCESSORS.get(type) ?? type;
  const own = await ownAgentFor(environment, ownType, use);
  if (own === null) return null;
  if (provider === "external" && (await findAgent(environment, name)).kind === "found")
    return { provider, type, note: `uses ${name}, because that script is installed` };
  if (own.objection === null)
    return { provider: "quorate", type: ownType, note: `uses ${own.name}` };
  return { provider, type, note: `uses ${name}, because ${own.name} ${own.objection}` };
}

function pairsOf(primitive: XmlElement): AgentUse["parameters"] {
  return children(primitive, "instance_attributes")
    .flatMap((set) => children(set, "nvpair"))
    .map(({ attributes: { name = "", value = "" } }) => [name, value]);
}

function placeOf({ place }: XmlElement): string {
  return `${place?.line}:${place?.column}`;
}
