/**
 * Adds `quorate crm` and `quorate pcs` to the help text only. run-cli.ts runs these two commands
 * itself, before the normal argument parsing.
 */
import type { Command } from "commander";

export function addCrmCommand(program: Command): void {
  program
    .command("crm [tool] [flags...]")
    .description("run commands in crmsh syntax, or Pacemaker's tools: crm_mon, cibadmin ...")
    .allowUnknownOption();
  program.command("pcs [words...]").description("run commands in pcs syntax").allowUnknownOption();
}
