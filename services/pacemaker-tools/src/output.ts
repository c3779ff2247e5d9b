/** Implements `--output-as` and `--output-to` for the tools. */
import { CommandFailure, EXIT, replaceOutputFile } from "@quorate/cli";
import type { FlagValues, ToolContext } from "./tool.ts";

/** The parsed values of OUTPUT_FLAGS. */
export type OutputGiven = FlagValues<"outputAs" | "outputTo">;

export function wantsXml(given: OutputGiven): boolean {
  const form = given.value("outputAs") ?? "text";
  if (form === "xml" || form === "text") return form === "xml";
  throw new CommandFailure(EXIT.usage, `--output-as=${form}: expected text or xml`);
}

/** Writes a tool's output. Text is wrapped on a terminal; XML is written unchanged. */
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
