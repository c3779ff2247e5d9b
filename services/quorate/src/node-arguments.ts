/** Gives every argument and option that the usage calls `<node>` the cluster's own spelling. */
import {
  type Cli,
  type OutputAs,
  fetchNodeNames,
  spelledNode,
  withJsonFailure,
} from "@quorate/cli";
import type { Command } from "commander";
import { pathOf } from "./commands/help/command-tree.ts";

/** These commands must not wait for a cluster, and compare the names themselves. */
const SELF_RELIANT = /^(?:wait|sbd|simulate)\b/;

export async function spellNodeArguments(cli: Cli, command: Command): Promise<void> {
  const path = pathOf(command);
  const { xmlFile, outputAs = "text" } = command.opts<{ xmlFile?: string; outputAs?: OutputAs }>();
  if (SELF_RELIANT.test(path) || xmlFile !== undefined) return;
  let names: readonly string[] | undefined;
  const spell = async (value: string | string[]): Promise<string | string[]> => {
    const known = (names ??= await fetchNodeNames(cli));
    if (typeof value === "string") return spelledNode(value, known);
    return value.map((one) => spelledNode(one, known));
  };
  await withJsonFailure(cli, outputAs, async () => {
    const { registeredArguments, processedArgs, options } = command;
    for (const [at, argument] of registeredArguments.entries()) {
      // The short form `fence NODE` has another placeholder, so that completion does not offer it
      const isNode = argument.name() === "node" || path === "fence";
      if (isNode && processedArgs[at]) processedArgs[at] = await spell(processedArgs[at]);
    }
    for (const option of options.filter(({ flags }) => /<node(?:\.\.\.)?>/.test(flags))) {
      const value = command.getOptionValue(option.attributeName());
      if (value) command.setOptionValue(option.attributeName(), await spell(value));
    }
  });
}
