/** `quorate database`: sets up and looks after a replicated PostgreSQL. */
import type { Cli } from "@quorate/cli";
import type { Command } from "commander";

export function addDatabaseCommands(program: Command, _cli: Cli): void {
  program.command("database").description("set up and look after a highly available PostgreSQL");
}
