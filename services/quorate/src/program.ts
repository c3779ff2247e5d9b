/** Creates the parser of the `quorate` command, without its subcommands. */
import type { CliEnvironment } from "@quorate/cli";
import { Command } from "commander";
import { withSuggestion } from "./commands/help/guesses.ts";
import { configureHelp } from "./commands/help/help.ts";

/** Subcommands copy the output and error handling configured here when they are added. */
export function createProgram(
  environment: Pick<CliEnvironment, "write" | "writeError">,
  version: string,
): Command {
  const program = new Command("quorate");
  configureHelp(program);
  return program
    .description("Control and observe a Quorate cluster.")
    .version(version, "--version")
    .option(
      "--connect <address>",
      "cluster to connect to: a context from `quorate login`, one of " +
        "its nodes, unix:PATH or HOST:PORT " +
        "(default: QUORATE_SOCKET, then the current context, then this node)",
    )
    .showHelpAfterError("(see --help)")
    .exitOverride()
    .configureOutput({
      writeOut: (text) => environment.write(text),
      writeErr: (text) => environment.writeError(text),
      outputError: (text, write) => write(withSuggestion(text, program)),
    });
}
