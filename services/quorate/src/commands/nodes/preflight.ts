/** `quorate preflight`: checks every node's machine for problems. */
import { type Cli, EXIT, type OutputAs, columnsOf, withOutputAs } from "@quorate/cli";
import { hasColours } from "@quorate/status-view";
import type { Command } from "commander";
import { renderPreflight } from "../../output/render-preflight.ts";

/** If the checks take longer than this, a progress message is printed. */
const QUIET_MS = 1_000;
const WAITING = "Checking all nodes and fence devices. This can take up to a minute\n";

interface Options {
  readonly outputAs: OutputAs;
  readonly json?: boolean;
}

export function addPreflightCommand(program: Command, cli: Cli): void {
  const description =
    "check names, clocks, links, disks, addresses, programs and fence devices on all " +
    "nodes; changes nothing";
  withOutputAs(program.command("preflight").description(description))
    .option("--json", "the same as --output-as json")
    .addHelpText("after", "\nExit codes: 0 no problems, 1 problems found.")
    .action(cli.action((options: Options) => preflight(cli, options)));
}

async function preflight(cli: Cli, { outputAs, json = false }: Options): Promise<number> {
  const { environment } = cli;
  const client = await cli.client();
  const waiting = setTimeout(() => environment.writeError(WAITING), QUIET_MS);
  const report = await client.preflight().finally(() => clearTimeout(waiting));
  const isWell = report.rows.every(({ level }) => level === "ok");
  const isPainted = hasColours(environment.env, environment.isTerminal);
  if (json || outputAs === "json") cli.printJson({ isWell, ...report });
  else cli.print(renderPreflight(report, columnsOf(environment), isPainted));
  return isWell ? EXIT.ok : EXIT.error;
}
