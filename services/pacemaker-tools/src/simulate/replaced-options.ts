/**
 * Options of crm_simulate that are done in another way here. Who types them is told how, instead of
 * that they are unknown.
 */
import { CommandFailure, EXIT } from "@quorate/cli";
import { type Command, Option } from "commander";

const REPLACED: readonly (readonly [flags: string, instead: string])[] = [
  [
    "-a, --all-actions",
    "the graph has only what is to be done; --reasons says why, and `quorate why RESOURCE` why something is not done",
  ],
  [
    "-P, --profile <dir>",
    "time one file after the other: for f in DIR/*.xml; do time quorate simulate -R -Q -x $f; done",
  ],
  [
    "-N, --repeat <count>",
    "time one file after the other: for f in DIR/*.xml; do time quorate simulate -R -Q -x $f; done",
  ],
  ["-w, --watchdog <device>", "use --set-option have-watchdog=true"],
  ["-V, --verbose", "use --reasons and --show-scores"],
  ["--output-to <file>", "redirect the output: quorate simulate ... > FILE"],
  ["--text-fancy", "the text has this form always"],
];

/** Not in the help: nobody needs to know them who did not before. */
export function addReplacedOptions(command: Command): void {
  for (const [flags, instead] of REPLACED) {
    command.addOption(new Option(flags).hideHelp());
    command.on(`option:${new Option(flags).name()}`, () => {
      throw new CommandFailure(
        EXIT.usage,
        `${flags.split(" <")[0]} of crm_simulate does not exist here: ${instead}`,
      );
    });
  }
}
