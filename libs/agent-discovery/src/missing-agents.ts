/** Finds the OCF agents that resources use but that this machine lacks. Runs no agent. */
import { installHint } from "@quorate/core";
import { findOcfAgent, localFamily } from "@quorate/machine/agents";
import { agentDirectoriesOf } from "./agent-directories.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

export interface AgentUse {
  readonly resource: string;
  /** The agent's full name, such as `ocf:pacemaker:ping`. */
  readonly name: string;
  readonly standard: string;
  readonly provider: string | null;
  readonly type: string;
}

/** The Debian package of each provider. */
const PACKAGES: ReadonlyMap<string, string> = new Map([
  ["heartbeat", "resource-agents"],
  ["linbit", "drbd-utils"],
  ["pacemaker", "pacemaker-resource-agents"],
]);

/** Returns one message for each missing agent. */
export async function agentsMissingHere(
  environment: AgentEnvironment,
  uses: readonly AgentUse[],
): Promise<readonly string[]> {
  if (environment.agentDirectories?.length === 0) return [];
  const { resourceAgents } = await agentDirectoriesOf(environment);
  const ofOcf = uses.filter(({ standard }) => standard === "ocf");
  const messages: string[] = [];
  for (const name of new Set(ofOcf.map((use) => use.name))) {
    const users = ofOcf.filter((use) => use.name === name);
    const agent = { provider: users[0]?.provider ?? "heartbeat", type: users[0]?.type ?? "" };
    if ((await findOcfAgent(agent, resourceAgents)) !== null) continue;
    const resources = users.map(({ resource }) => resource).join(", ");
    const debian = PACKAGES.get(agent.provider);
    const remedy = debian === undefined ? "" : `; ${installHint(localFamily(), debian)}`;
    messages.push(`${name} is not installed, so ${resources} cannot run here${remedy}`);
  }
  return messages;
}
