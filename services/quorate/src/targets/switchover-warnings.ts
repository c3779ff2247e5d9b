/** Checks the copies that a move would promote, for the commands that only warn. */
import { type Cib, type XmlElement, makeCib } from "@quorate/cib";
import type { Cli } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { isQuorateError, reasonOf } from "@quorate/core";
import { replicatedPrimitives, switchoverFindings } from "@quorate/health";
import { hasNode } from "./planned-by-command.ts";
import { isRunByAgent } from "./run-by-agent.ts";

/** Call before storing the move, while the present primary still runs. */
export async function switchoverWarnings(
  cli: Cli,
  client: QuorateClient,
  { before, root }: { readonly before: Cib; readonly root: XmlElement },
): Promise<readonly string[]> {
  if (!hasNode(client) || isRunByAgent(cli) || replicatedPrimitives(before).size === 0) return [];
  const { changeSwitchovers } = await import("@quorate/policy-engine");
  const switchovers = changeSwitchovers(before, makeCib(root), cli.environment.wallMs());
  if (switchovers.length === 0) return [];
  try {
    const found = switchoverFindings(switchovers, await client.replication());
    return found.map(({ summary }) => `${summary}. The move proceeds, and can lose data`);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return [`replication is not checked: ${reasonOf(error)}`];
  }
}
