/** Finds the services that a standby or a ban would stop, for the commands that only warn. */
import { type Cib, isTrue, makeCib } from "@quorate/cib";
import { type Cli, CommandFailure, fetchCib } from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import { type Plan, edit, nodeIntent, withdrawnNodes } from "@quorate/operations";
import { readState } from "@quorate/scheduler";
import { hasNode } from "./planned-by-command.ts";
import { isRunByAgent } from "./run-by-agent.ts";

type Change = Pick<Plan, "root" | "transient">;

/** Returns one text for each cause. `before` is the CIB for which the change was planned. */
export async function predictOutages(
  cli: Cli,
  before: Cib,
  { root, transient }: Change,
): Promise<readonly string[]> {
  // An agent's operation must not wait for this
  const nodes = isRunByAgent(cli) ? [] : withdrawnNodes(before.root, { root, transient });
  if (nodes.length === 0) return [];
  const { changeOutages } = await import("@quorate/policy-engine");
  const change = { after: makeCib(root), transient, nodes };
  return changeOutages(before, cli.environment.wallMs(), change);
}

/** For a node that stops, or whose standby is not stored in the configuration. */
export async function outagesWithout(cli: Cli, node: string): Promise<readonly string[]> {
  if (isRunByAgent(cli)) return [];
  try {
    const before = await fetchCib(await cli.client());
    const nowMs = cli.environment.wallMs();
    const facts = { nowMs, state: () => readState(before, nowMs) };
    const change = edit(before.root, [nodeIntent(node, "standby", "on")], facts);
    return await predictOutages(cli, before, change);
  } catch (error) {
    // The user may lack the right to read. The change itself reports any other error
    if (isQuorateError(error) || error instanceof CommandFailure) return [];
    throw error;
  }
}

/** For a tool of Pacemaker that is about to set any attribute of a node. */
export async function standbyOutages(
  cli: Cli,
  { node, name, value }: Readonly<{ node: string; name: string; value: string | null }>,
): Promise<readonly string[]> {
  const isStandby = name === "standby" && isTrue(value) && hasNode(await cli.client());
  return isStandby ? outagesWithout(cli, node) : [];
}
