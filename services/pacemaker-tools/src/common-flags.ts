/** Flags that most of the tools have. */
import { type ToolFlag, differs, works } from "./tool.ts";

/** Every `--help-SOMETHING` of Pacemaker's tools prints the same here. */
export const HELP_GROUP: RegExp = /^--help-[a-z]+$/;

/** `-h` means something else in some of the tools. */
export function generalFlags(help: string): {
  help: ToolFlag;
  version: ToolFlag;
  verbose: ToolFlag;
} {
  return {
    help: works(help, "this text; `--help-all` and its like print the same"),
    version: differs("-$, --version", "the version", "of Quorate"),
    verbose: differs(
      "-V, --verbose",
      "say more",
      "there is no debug output; problems are always told",
    ),
  };
}

export const OUTPUT_FLAGS: Readonly<Record<"outputAs" | "outputTo" | "textFancy", ToolFlag>> = {
  outputAs: works("--output-as=FORMAT", "form of the output: text or xml"),
  outputTo: works("--output-to=FILE", "write it into this file (- for standard output)"),
  textFancy: differs(
    "--text-fancy",
    "more highly formatted text",
    "the text is the same with and without it",
  ),
};
