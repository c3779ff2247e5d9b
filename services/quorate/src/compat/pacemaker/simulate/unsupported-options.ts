/**
 * The crm_simulate options that `quorate simulate` does not support. If the user passes such an
 * option, the error suggests an alternative instead of saying "unknown option".
 */
import { CommandFailure, EXIT } from "@quorate/cli";
import { type Command, Option } from "commander";

const REPLACED: readonly (readonly [flags: string, instead: string])[] = [
  [
    "-a, --all-actions",
    "the graph contains only required actions; --reasons explains them, and `quorate why RESOURCE` explains a missing action",
  ],
  [
    "-P, --profile <dir>",
    "time each file in a loop: for f in DIR/*.xml; do time quorate simulate -R -Q -x $f; done",
  ],
  [
    "-N, --repeat <count>",
    "time each file in a loop: for f in DIR/*.xml; do time quorate simulate -R -Q -x $f; done",
  ],
  ["-w, --watchdog <device>", "use --set-option have-watchdog=true"],
  ["-V, --verbose", "use --reasons and --show-scores"],
  ["--output-to <file>", "redirect the output: quorate simulate ... > FILE"],
  ["--text-fancy", "there is only one text format"],
];

/**
 * Registers the unsupported crm_simulate options. They are hidden from the help, because only
 * former crm_simulate users will type them.
 */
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
