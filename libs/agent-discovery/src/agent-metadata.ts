/**
 * Asks the resource agents installed on this machine for their recommended timeouts and their
 * parameters.
 */
import {
  type Advice,
  type AgentFacts,
  type FactsOf,
  type XmlElement,
  agentName,
  attribute,
} from "@quorate/cib";
import { managerParameters, builtInDeviceParameters } from "@quorate/fencing-gateway";
import type { AgentMetaData } from "@quorate/ocf";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";
import { askFenceAgents, similarFenceAgent } from "./fence-agents.ts";
import { similarService } from "./init-scripts.ts";
import { type OcfAnswer, askOcfAgents } from "./ocf-agents.ts";
import { askServiceOperations } from "./service-operations.ts";

export interface AskedAgents {
  readonly advice: Advice;
  readonly factsOf: FactsOf;
  /**
   * The names of the OCF agents that returned no metadata on this machine, such as
   * `ocf:heartbeat:nginx`. Names that look like a typo are not included.
   */
  readonly silent: readonly string[];
}

/** Queries the agents of the given primitives and templates. Skips elements that name no agent. */
export async function askAgents(
  environment: AgentEnvironment,
  resources: readonly XmlElement[],
): Promise<AskedAgents> {
  const definitions = resources.filter((one) => attribute(one, "type") !== null);
  const answers = await askOcfAgents(environment, definitions);
  const ofServices = await askServiceOperations(environment, definitions);
  const byName = new Map(definitions.map((one) => [agentName(one), one]));
  const facts = new Map(
    await Promise.all(
      [...byName].map(async ([name, definition]) => {
        const about = await factsAbout(environment, definition, answers.get(name));
        return [name, about] as const;
      }),
    ),
  );
  return {
    advice: (resource) => {
      const name = agentName(resource);
      return ofServices.get(name) ?? answers.get(name)?.metaData?.actions ?? null;
    },
    factsOf: (definition) => facts.get(agentName(definition)) ?? null,
    silent: [...answers].flatMap(([name, { metaData, similar }]) =>
      metaData === null && similar === null ? [name] : [],
    ),
  };
}

async function factsAbout(
  environment: AgentEnvironment,
  definition: XmlElement,
  answer: OcfAnswer | undefined,
): Promise<AgentFacts | null> {
  const type = attribute(definition, "type") ?? "";
  const standard = attribute(definition, "class") ?? "";
  // Only this machine's files are searched for similar names
  const isAsking =
    environment.agentDirectories?.length !== 0 && (await remoteAgentsOf(environment)) === null;
  switch (standard) {
    case "ocf":
      if (answer === undefined) return null;
      return answer.similar === null ? parametersOf(answer.metaData) : absent(answer.similar);
    case "stonith": {
      const own = builtInDeviceParameters(type);
      if (own !== null) return { kind: "known", parameters: [...own, ...managerParameters()] };
      const metaData = parametersOf((await askFenceAgents(environment, [type])).get(type) ?? null);
      if (metaData !== null) return ofDevice(metaData);
      const similar = isAsking ? await similarFenceAgent(environment, type) : null;
      return similar === null ? null : absent(`stonith:${similar}`);
    }
    case "systemd":
    case "lsb":
    case "service": {
      const similar = isAsking ? await similarService(standard, type) : null;
      // Systemd units and init scripts take no parameters.
      return similar === null
        ? { kind: "known", parameters: [] }
        : absent(`${standard}:${similar}`);
    }
    default:
      return null;
  }
}

function absent(similar: string): AgentFacts {
  return { kind: "absent", similar };
}

type Known = Extract<AgentFacts, { readonly kind: "known" }>;

/**
 * Returns the agent's parameters. Returns null (unknown) if the metadata lists none, because simple
 * scripts often accept parameters without declaring them.
 */
function parametersOf(metaData: AgentMetaData | null): Known | null {
  if (metaData === null || metaData.parameters.length === 0) return null;
  return { kind: "known", parameters: metaData.parameters };
}

/**
 * Merges a fence agent's parameters with those that Quorate handles for every fence device.
 * Parameters that Quorate passes to the agent itself, such as a node's plug, become optional.
 */
function ofDevice({ parameters }: Known): Known {
  const ofManager = managerParameters();
  const names = new Set(ofManager.map(({ name }) => name));
  const own = parameters.filter(({ name }) => !names.has(name));
  return { kind: "known", parameters: [...ofManager, ...own] };
}
