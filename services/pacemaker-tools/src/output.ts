/** Where a tool writes, and in which form: `--output-as` and `--output-to`. */
import { CommandFailure, EXIT, replaceOutputFile } from "@quorate/cli";
import type { FlagValues, ToolContext } from "./tool.ts";

/** Of tools that have OUTPUT_FLAGS. */
export type OutputGiven = FlagValues<"outputAs" | "outputTo">;

export function wantsXml(given: OutputGiven): boolean {
  const form = given.value("outputAs") ?? "text";
  if (form === "xml" || form === "text") return form === "xml";
  throw new CommandFailure(EXIT.usage, `--output-as=${form}: expected text or xml`);
}

/** Text is folded for a terminal, XML stays as it is. */
export async function writeResult(
  given: OutputGiven,
  { cli }: ToolContext,
  output: string,
): Promise<void> {
  const file = given.value("outputTo");
  if (file !== null) await replaceOutputFile(file, output, cli.environment);
  else if (output !== "" && !wantsXml(given)) cli.printText(output);
  else cli.environment.write(output);
}
