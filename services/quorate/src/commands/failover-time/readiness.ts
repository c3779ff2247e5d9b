/** `quorate readiness`: says for each node whether a failover would work right now. */
import { type Cli, type OutputAs, columnsOf, withOutputAs } from "@quorate/cli";
import type { Verdict } from "@quorate/wire";
import type { Command } from "commander";
import { renderReadiness } from "../../output/render-readiness.ts";

/** Monitoring systems read these as OK, WARNING and CRITICAL. */
const EXIT_CODES: Readonly<Record<Verdict, number>> = { yes: 0, unknown: 1, no: 2 };

export function addReadinessCommand(program: Command, cli: Cli): void {
  withOutputAs(
    program
      .command("readiness")
      .description("simulate the loss of each node, and say whether a failover would work")
      .addHelpText("after", "\nExit codes: 0 yes, 1 a node could not be checked, 2 no."),
  ).action(
    cli.action(async ({ outputAs }: { readonly outputAs: OutputAs }) => {
      const readiness = await (await cli.client()).readiness();
      if (outputAs === "json") cli.printJson(readiness);
      else
        for (const line of renderReadiness(readiness, columnsOf(cli.environment))) cli.print(line);
      return EXIT_CODES[readiness.verdict];
    }),
  );
}
