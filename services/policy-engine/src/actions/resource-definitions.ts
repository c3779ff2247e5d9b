/** Plans the creation or update of a resource, and checks it as `quorate resource` does. */
import {
  type XmlElement,
  changedResources,
  definitionsOf,
  keepMaskedValues,
  makeCib,
  secretValues,
} from "@quorate/cib";
import { type Issue, QuorateError, SECRET_MASK } from "@quorate/core";
import { type Intent, updateIntents } from "@quorate/operations";
import type { QuorateConfig } from "@quorate/runtime";
import type { CreateResourceRequestProto, UpdateResourceRequestProto } from "@quorate/wire";
import { agentEnvironment } from "../inspect/agent-calls.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { planned } from "./routine-changes.ts";

export interface Edited {
  readonly document: XmlElement;
  readonly warnings: readonly string[];
}

type Config = Pick<QuorateConfig, "node" | "paths">;

export function withCreatedResource(
  before: XmlElement,
  { resource, group, ...request }: Omit<CreateResourceRequestProto, "by">,
  config: Config,
): Promise<Edited> {
  const filled = (pairs: ReadonlyMap<string, string>): Map<string, string> =>
    new Map([...pairs].filter(([, value]) => value !== ""));
  const { agent, operations } = request;
  const settings = { parameters: filled(request.parameters), meta: filled(request.meta) };
  const definition = { id: resource, agent, operations, ...settings, group: group || undefined };
  return edit(before, [{ kind: "create", ...definition }], config);
}

export function withUpdatedResource(
  before: XmlElement,
  request: Omit<UpdateResourceRequestProto, "by">,
  config: Config,
): Promise<Edited> {
  return edit(before, updateIntents(request.resource, request), config);
}

async function edit(
  before: XmlElement,
  intents: readonly Intent[],
  config: Config,
): Promise<Edited> {
  // This package is loaded only when needed, to save the memory of an idle node
  const { askAgents } = await import("@quorate/agent-discovery");
  const cib = makeCib(before);
  const bare = planned(cib, intents).root;
  const definitions = definitionsOf(bare, changedResources(before, bare));
  const { advice } = await askAgents(agentEnvironment(config), definitions);
  const { root, warnings } = planned(cib, intents, { advice });
  return { document: root, warnings };
}

export interface DefinitionCheck {
  /** The current CIB, with its secrets. */
  readonly before: XmlElement;
  /** The new CIB, in which secrets may be masked. */
  readonly document: XmlElement;
  /** Which findings refuse the change: all mistakes, only the agent's own verdict, or none. */
  readonly refuses: "mistakes" | "invalid" | "nothing";
  readonly config: Config;
  readonly agentSecrets: AgentSecrets;
}

/**
 * Returns the findings that do not refuse the change. Agents run with the new parameters, so the
 * caller's right to make the change must have been checked.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
export async function checkDefinitions(check: DefinitionCheck): Promise<readonly string[]> {
  const { before, refuses, agentSecrets } = check;
  const { askAgents, findMistakes } = await import("@quorate/agent-discovery");
  const environment = agentEnvironment(check.config);
  const after = keepMaskedValues(check.document, before).element;
  const definitions = definitionsOf(after, changedResources(before, after));
  const { factsOf } = await askAgents(environment, definitions);
  const change = { before, after, factsOf, isLive: true, validates: true };
  const { wrong, written, programs, doubtful } = await findMistakes(environment, change);
  const secrets = secretValues(after, { privateParameters: await agentSecrets(after) });
  const textOf = ({ message }: Issue): string =>
    secrets
      .filter((secret) => secret !== "")
      .toSorted((a, b) => b.length - a.length)
      .reduce((text, secret) => text.replaceAll(secret, SECRET_MASK), message);
  const mistakes = [...written, ...programs, ...wrong];
  const refused = { mistakes, invalid: wrong, nothing: [] }[refuses];
  if (refused.length > 0)
    throw new QuorateError("QUORATE_CIB_INVALID", refused.map(textOf).join("\n"));
  return [...mistakes, ...doubtful].map(textOf);
}
