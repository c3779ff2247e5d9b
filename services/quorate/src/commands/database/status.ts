/** `quorate database status`: the servers of each replicated PostgreSQL, and what they need. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addQueryAction,
  columnsOf,
} from "@quorate/cli";
import { isOpenRun } from "@quorate/replica";
import type { Command } from "commander";
import { renderDatabases } from "../../output/render-databases.ts";
import { renderRun } from "../../output/render-run.ts";

export function addDatabaseStatus(parent: Command, cli: Cli): void {
  const command = parent
    .command("status [name]")
    .description("show each server's role, lag and free space, and what needs attention");
  addQueryAction(cli, command, status);
}

async function status(cli: Cli, name: string | undefined, options: OutputOption): Promise<number> {
  const client = await cli.client();
  const [all, last] = await Promise.all([client.databases(), client.getRun()]);
  const databases = all.filter((one) => [undefined, one.name, one.clone].includes(name));
  // A database has no resources until its creation is nearly complete
  const isAsked = name === undefined || last?.work?.database === (databases[0]?.name ?? name);
  const run = last?.kind === "database" && isOpenRun(last) && isAsked ? last : null;
  if (name !== undefined && databases.length === 0 && run === null) {
    const known = all.map((one) => one.name).join(", ") || "none";
    const message = `there is no replicated PostgreSQL named ${name}. The cluster has: ${known}`;
    throw new CommandFailure(EXIT.notFound, message);
  }
  if (options.outputAs === "json") {
    cli.printJson({ databases, run });
    return EXIT.ok;
  }
  const tables = renderDatabases(databases, columnsOf(cli.environment));
  const ofRun = run === null ? [] : renderRun(run, cli.environment.wallMs());
  const lines = [...tables, ...(tables.length > 0 && run !== null ? [""] : []), ...ofRun];
  if (lines.length === 0) lines.push("There is no replicated PostgreSQL: see `quorate database`");
  for (const line of lines) cli.printLine(line);
  return EXIT.ok;
}
