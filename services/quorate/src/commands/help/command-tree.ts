/** Paths in the tree of commands, such as `cib query`. */
import type { Command } from "commander";

/** Returns the subcommand path, such as `cib query` for `quorate cib query`. */
export function pathOf(command: Command): string {
  return command.parent === null ? "" : `${pathOf(command.parent)} ${command.name()}`.trimStart();
}

/** Returns the subcommands that the help lists, in its order. */
export function listedChildren(command: Command): readonly Command[] {
  return command.createHelp().visibleCommands(command);
}

/** Returns all commands below `command` that the help lists, each before its subcommands. */
export function listedCommands(command: Command): readonly Command[] {
  return listedChildren(command).flatMap((child) => [child, ...listedCommands(child)]);
}
