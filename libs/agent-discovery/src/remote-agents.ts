/** When the command talks to another machine, the agents that count are those of the cluster. */
import { isQuorateError } from "@quorate/core";
import type { AgentPlaces } from "@quorate/machine/agents";
import type { AgentMetaData } from "@quorate/ocf";
import type { RememberedMetaData } from "./remembered-meta-data.ts";

/** The calls of a client that ask a node about its agents. */
export interface AgentCalls {
  listAgents(standard: string): Promise<{ node: string; agents: readonly string[] }>;
  describeAgent(agent: string): Promise<AgentMetaData | null>;
}

/** Says where the agents are. A command's environment has these fields. */
export interface AgentEnvironment {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Overrides the agent directories of the node's configuration. If empty, no agent is asked. */
  readonly agentDirectories?: readonly string[];
  /** The directory in which to look for enabled systemd units. Default: /etc. */
  readonly etcDirectory?: string;
  /** Resolves with the connection to the cluster if that leads to another machine. */
  readonly remoteClient?: () => Promise<AgentCalls | null>;
  /** Default: the places in this machine's configuration file. */
  readonly agentPlaces?: AgentPlaces;
  /** Is read and updated. Default: every command asks the agents anew. */
  readonly remembered?: RememberedMetaData;
}

export interface RemoteAgents {
  /** The node that answers. */
  readonly node: string;
  list(standard: string): Promise<readonly string[]>;
  /** Resolves with null if the agent is not installed, or has no metadata. */
  describe(agent: string): Promise<AgentMetaData | null>;
}

const cache = new WeakMap<AgentEnvironment, Promise<RemoteAgents | null>>();

/**
 * Resolves with null if the command talks to this machine. Also null if the node does not answer,
 * because commands on files must work without a cluster.
 */
export function remoteAgentsOf(environment: AgentEnvironment): Promise<RemoteAgents | null> {
  const found = cache.get(environment) ?? connect(environment).catch(() => null);
  cache.set(environment, found);
  return found;
}

async function connect({
  agentDirectories,
  remoteClient,
}: AgentEnvironment): Promise<RemoteAgents | null> {
  const client = agentDirectories === undefined ? await remoteClient?.() : null;
  if (!client) return null;
  const { node, agents: ocf } = await client.listAgents("ocf");
  return {
    node,
    list: async (standard) =>
      standard === "ocf" ? ocf : (await client.listAgents(standard)).agents,
    describe: (agent) =>
      client.describeAgent(agent).catch((error: unknown) => {
        if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
        throw error;
      }),
  };
}
