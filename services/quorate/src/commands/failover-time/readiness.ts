/**
 * `quorate readiness`: says for each node and failure domain whether a failover would work right
 * now.
 */
import { type Cli, type OutputAs, columnsOf, withOutputAs } from "@quorate/cli";
import type { Verdict } from "@quorate/wire";
import type { Command } from "commander";
import { renderReadiness } from "../../output/render-readiness.ts";

interface Options {
  readonly outputAs: OutputAs;
  readonly lose?: readonly string[];
}

/** Monitoring systems read these as OK, WARNING and CRITICAL. */
const EXIT_CODES: Readonly<Record<Verdict, number>> = { yes: 0, unknown: 1, no: 2 };

export function addReadinessCommand(program: Command, cli: Cli): void {
  withOutputAs(
    program
      .command("readiness")
      .description("simulate the loss of each node, and say whether a failover would work")
      .option(
        "--lose <names...>",
        "simulate one power loss of these failure domains, nodes, fence devices or resources' storage",
      )
      .addHelpText("after", "\nExit codes: 0 yes, 1 unknown, 2 no."),
  ).action(
    cli.action(async ({ outputAs, lose: lists = [] }: Options) => {
      const lose = lists.flatMap((list) => list.split(",").map((name) => name.trim()));
      const readiness = await (await cli.client()).readiness({ lose });
      if (outputAs === "json") cli.printJson(readiness);
      else
        for (const line of renderReadiness(readiness, columnsOf(cli.environment))) cli.print(line);
      return EXIT_CODES[readiness.verdict];
    }),
  );
}
