/** The InspectService calls about the agents that are installed on this node. */
import type { AgentEnvironment } from "@quorate/agent-discovery";
import { QuorateError } from "@quorate/core";
import { agentPlacesOf } from "@quorate/machine";
import { type Logger, type QuorateConfig, rpcHandler } from "@quorate/runtime";
import type {
  DescribeAgentRequestProto,
  InspectServiceServer,
  ListAgentsRequestProto,
} from "@quorate/wire";

/** Each description runs an agent. */
const CONCURRENT_MAX = 64;
let describing = 0;

/** Answers are cached per environment, so each call gets a new one and sees new packages. */
export function agentEnvironment(config: Pick<QuorateConfig, "node" | "paths">): AgentEnvironment {
  return { env: {}, agentPlaces: agentPlacesOf(config) };
}

export function agentCalls(parts: {
  readonly config: QuorateConfig;
  readonly log: Logger;
}): Pick<InspectServiceServer, "listAgents" | "describeAgent"> {
  const { config, log } = parts;
  const { node } = config;
  return {
    listAgents: rpcHandler(async (request: ListAgentsRequestProto) => {
      const { AGENT_CLASSES, installedAgents } = await import("@quorate/agent-discovery");
      const standard = AGENT_CLASSES.find((one) => one === (request.class || "ocf"));
      if (standard === undefined)
        throw new QuorateError(
          "QUORATE_USAGE",
          `the class must be one of ${AGENT_CLASSES.join(", ")}`,
        );
      return { node, agents: await installedAgents(agentEnvironment(config), standard) };
    }, log),
    describeAgent: rpcHandler(async ({ agent }: DescribeAgentRequestProto) => {
      const { definitionOf, deviceMetaData, findAgent, metaDataOf, serviceMetaData } =
        await import("@quorate/agent-discovery");
      if (describing >= CONCURRENT_MAX)
        throw new QuorateError("QUORATE_OVERLOADED", "too many agents are being described at once");
      const environment = agentEnvironment(config);
      describing += 1;
      try {
        const metadata = await metaDataOf(environment, agent);
        if (metadata === null && (await findAgent(environment, agent)).kind !== "found")
          throw new QuorateError("QUORATE_NOT_FOUND", `${node} has no agent ${agent}`);
        const definition = definitionOf(agent);
        const own = deviceMetaData(definition, metadata);
        return { metadata: own ?? metadata ?? (await serviceMetaData(environment, definition)) };
      } finally {
        describing -= 1;
      }
    }, log),
  };
}
