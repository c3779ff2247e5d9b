/**
 * Loads only the command modules that a command line needs. Loading all modules takes longer than
 * running most commands, so each command that scripts call frequently can be loaded on its own.
 */
import type { Cli } from "@quorate/cli";
import type { Command } from "commander";

type AddCommands = (program: Command, cli: Cli) => void;

/** The loaders for the commands that scripts call frequently, keyed by command name. */
export const STANDALONE_COMMANDS: Readonly<Record<string, () => Promise<AddCommands>>> = {
  check: async () => (await import("./commands/status/nagios-check.ts")).addCheckCommand,
  cib: async () => (await import("./commands/configuration/cib.ts")).addCibCommands,
  events: async () => (await import("./commands/status/events.ts")).addEventCommands,
  node: async () => (await import("./commands/nodes/node.ts")).addNodeCommands,
  readiness: async () =>
    (await import("./commands/failover-time/readiness.ts")).addReadinessCommand,
  resource: async () => (await import("./commands/resources/resource.ts")).addResourceCommands,
  simulate: async () =>
    (await import("./compat/pacemaker/simulate/simulate-command.ts")).addSimulateCommand,
  status: async () => (await import("./commands/status/status.ts")).addStatusCommand,
  wait: async () => (await import("./commands/status/wait.ts")).addWaitCommands,
  why: async () => (await import("./commands/status/why.ts")).addWhyCommand,
};

/** Returns the function that registers the commands needed for the arguments after `quorate`. */
export async function commandsFor([first = ""]: readonly string[]): Promise<AddCommands> {
  const load = Object.hasOwn(STANDALONE_COMMANDS, first) ? STANDALONE_COMMANDS[first] : undefined;
  return load === undefined ? (await import("./commands/all-commands.ts")).addCommands : load();
}
