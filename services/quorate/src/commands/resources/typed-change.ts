/** Registers a command that turns its words into intents, such as `quorate resource create`. */
import { type Cli, type OutputAs, reportChange, withChangeFormat } from "@quorate/cli";
import type { Intent } from "@quorate/operations";
import type { Command } from "commander";
import { targetOf } from "../../targets/cib-target.ts";
import { changeCib } from "../configuration/change-cib.ts";

interface TypedOptions {
  readonly force?: boolean;
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
}

/** Adds the common options, and an action that validates and applies the intents. */
export function addTypedChange<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  intentsOf: (...args: Args) => readonly Intent[] | Promise<readonly Intent[]>,
): void {
  withChangeFormat(cli, command)
    .option("--force", "apply the change even if validation finds mistakes")
    .option("--dry-run", "show what the cluster would do, without changing anything")
    .action(
      cli.action((...args: Args) => {
        const { dryRun = false, force = false, outputAs = "text" } = command.opts<TypedOptions>();
        const options = { name: "the change", dryRun, outputAs, typed: { force } };
        return reportChange(cli, options, async (on) => {
          const intents = await intentsOf(...args);
          return changeCib(on, await targetOf(on, undefined), { ...options, intents });
        });
      }),
    );
}
