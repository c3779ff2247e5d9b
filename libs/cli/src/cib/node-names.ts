/** Looks up the node names of a command line without regard to case, as Pacemaker does. */
import { attribute, parseXml } from "@quorate/cib";
import { spellNode } from "@quorate/core";
import type { Cli } from "../cli.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/** Returns an unknown name as it is. @throws CommandFailure if the name is ambiguous */
export function spelledNode(name: string, known: readonly string[]): string {
  const found = spellNode(name, known);
  if (!found.ok) throw new CommandFailure(EXIT.usage, found.error);
  return found.value;
}

/** Returns no names after an error, which each command handles in its own way when it recurs. */
export async function fetchNodeNames(cli: Cli): Promise<readonly string[]> {
  try {
    const section = parseXml((await (await cli.client()).cibQuery("nodes")).xml);
    return section.ok ? section.value.children.flatMap((one) => attribute(one, "uname") ?? []) : [];
  } catch {
    return [];
  }
}
