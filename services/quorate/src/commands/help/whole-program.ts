/** The parser with every command, for code that inspects the commands and runs none. */
import { type CliEnvironment, createCli } from "@quorate/cli";
import type { Command } from "commander";
import { addCommands } from "../all-commands.ts";
import { createProgram } from "../../program.ts";

export function wholeProgram(environment: CliEnvironment): Command {
  const program = createProgram(environment, "");
  addCommands(
    program,
    createCli(environment, () => undefined),
  );
  return program;
}

/** Returns what `--help` prints for the command on a terminal of 80 columns. */
export function helpTextOf(command: Command): string {
  let text = "";
  command.configureOutput({ writeOut: (more) => void (text += more), getOutHelpWidth: () => 80 });
  command.outputHelp();
  return text;
}
