/** `quorate database`: sets up and looks after a replicated PostgreSQL. */
import type { Cli } from "@quorate/cli";
import type { Command } from "commander";
import { addDatabaseRunControls } from "../rolling/run-controls.ts";
import { addDatabaseCreate } from "./create.ts";
import { addDatabaseSet } from "./set.ts";
import { addDatabaseStatus } from "./status.ts";
import { addDatabaseUpkeep } from "./upkeep.ts";

export function addDatabaseCommands(program: Command, cli: Cli): void {
  const database = program
    .command("database")
    .description("set up and look after a highly available PostgreSQL");
  addDatabaseCreate(database, cli);
  addDatabaseStatus(database, cli);
  addDatabaseSet(database, cli);
  addDatabaseUpkeep(database, cli);
  addDatabaseRunControls(database, cli);
}
