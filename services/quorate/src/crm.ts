/** `quorate crm` and `quorate pcs` in the list of commands. They read their words themselves. */
import type { Command } from "commander";

export function addCrmCommand(program: Command): void {
  program
    .command("crm [tool] [flags...]")
    .description("the tools of Pacemaker: crm_mon, cibadmin, crm_resource ...")
    .allowUnknownOption();
  program
    .command("pcs [words...]")
    .description("commands of pcs, as how-tos for Red Hat's systems have them")
    .allowUnknownOption();
}
