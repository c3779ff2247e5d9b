/** Keeps `quorate fence NAME` working for a node that is named like a subcommand of `fence`. */
import { attribute, configuredNodes } from "@quorate/cib";
import { type Cli, fetchCib } from "@quorate/cli";
import type { Command } from "commander";

/** The subcommands that yield to a node of the same name, and what each does otherwise. */
const YIELDING_SUBCOMMANDS: ReadonlyMap<string, string> = new Map([
  ["list", "lists the fence devices"],
  ["plan", "shows the fence plan"],
  ["node", "does nothing"],
]);

/**
 * If `words`, the arguments after `fence`, name nothing but such a subcommand, and a node has that
 * name, removes the subcommand so that the parser reads the word as the node. On a terminal, does
 * so only if the user agrees.
 */
export async function preferNodeName(
  cli: Cli,
  fence: Command,
  words: readonly string[],
): Promise<void> {
  const { operands, unknown } = fence.parseOptions([...words]);
  const [name = ""] = operands;
  const otherwise = YIELDING_SUBCOMMANDS.get(name);
  if (otherwise === undefined || operands.length > 1 || unknown.length > 0) return;
  if (!(await hasNode(cli, name))) return;
  const { dryRun = false, off = false } = fence.opts<{ dryRun?: boolean; off?: boolean }>();
  if (cli.environment.isTyped === true && !dryRun) {
    const answer = await cli.environment.askLine?.(
      `A node is called ${name}. Unless you answer yes, this command ${otherwise}.\n` +
        `${off ? "Power off" : "Reboot"} node ${name} now? [yes/NO] `,
    );
    if (!/^y(?:es)?$/i.test(answer?.trim() ?? "")) return;
  }
  // commander cannot remove a command, so give it a name that no argument can have
  fence.commands.find((command) => command.name() === name)?.name("\0");
}

async function hasNode(cli: Cli, name: string): Promise<boolean> {
  const { root } = await fetchCib(await cli.client());
  return configuredNodes(root).some((one) => attribute(one, "uname") === name);
}
