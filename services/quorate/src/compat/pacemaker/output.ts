/** Implements `--output-as` and `--output-to` for the tools. */
import { CommandFailure, EXIT, replaceOutputFile } from "@quorate/cli";
import { pacemakerResult } from "./pacemaker-result.ts";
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

type Work = (context: ToolContext) => Promise<number>;

/** Applies the output flags to a change that prints plain lines. Its XML holds only the status. */
export async function reportingChange(
  given: OutputGiven,
  context: ToolContext,
  work: Work,
): Promise<number> {
  if (!wantsXml(given) && !given.has("outputTo")) return work(context);
  let text = "";
  const write = (more: string): void => void (text += more);
  const print = (line: string): void => write(`${line}\n`);
  const environment = { ...context.cli.environment, write };
  const cli = { ...context.cli, environment, print, printLine: print, printText: print };
  const exit = await work({ ...context, cli });
  const output = wantsXml(given) ? pacemakerResult(context.request, [], exit) : text;
  await writeResult(given, context, output);
  return exit;
}

/** Applies the output flags to a query that has no XML form. */
export function reportingText(
  given: OutputGiven,
  context: ToolContext,
  work: Work,
): Promise<number> {
  if (!wantsXml(given)) return reportingChange(given, context, work);
  throw new CommandFailure(EXIT.usage, "this command prints only text: omit --output-as=xml");
}
