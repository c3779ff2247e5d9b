/** Flags that most of the tools have. */
import { type ToolFlag, differs, works } from "./tool.ts";

/**
 * Matches Pacemaker's `--help-GROUP` flags. In Quorate, all of these flags print the same help
 * text.
 */
export const HELP_GROUP: RegExp = /^--help-[a-z]+$/;

/**
 * Returns the help, version and verbose flags. The caller passes the spelling of the help flag,
 * because some tools use `-h` for something else.
 */
export function generalFlags(help: string): {
  help: ToolFlag;
  version: ToolFlag;
  verbose: ToolFlag;
} {
  return {
    help: works(help, "show this help; `--help-all` and similar flags do the same"),
    version: differs("-$, --version", "show the version", "it is Quorate's version"),
    verbose: differs(
      "-V, --verbose",
      "increase verbosity",
      "there is no debug output; problems are always reported",
    ),
  };
}

export const OUTPUT_FLAGS: Readonly<Record<"outputAs" | "outputTo" | "textFancy", ToolFlag>> = {
  outputAs: works("--output-as=FORMAT", "output format: text or xml"),
  outputTo: works("--output-to=FILE", "write the output to this file (- for standard output)"),
  textFancy: differs("--text-fancy", "more highly formatted text", "it has no effect"),
};
