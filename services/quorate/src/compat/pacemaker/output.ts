/** Implements `--output-as` and `--output-to` for the tools. */
import type { XmlElement } from "@quorate/cib";
import { CommandFailure, EXIT, replaceOutputFile } from "@quorate/cli";
import { type TextElement, pacemakerResult, pacemakerTexts } from "./pacemaker-result.ts";
import type { FlagValues, ToolContext } from "./tool.ts";

/** The parsed values of OUTPUT_FLAGS. */
export type OutputGiven = FlagValues<"outputAs" | "outputTo">;

export function wantsXml(given: OutputGiven): boolean {
  const form = given.value("outputAs") ?? "text";
  if (form === "xml" || form === "text") return form === "xml";
  throw new CommandFailure(EXIT.usage, `--output-as=${form}: expected text or xml`);
}

/** Writes a tool's output and returns success. Only text is wrapped on a terminal. */
export async function writeResult(
  given: OutputGiven,
  { cli }: ToolContext,
  output: string,
): Promise<number> {
  const file = given.value("outputTo");
  if (file !== null) await replaceOutputFile(file, output, cli.environment);
  else if (output !== "" && !wantsXml(given)) cli.printText(output);
  else cli.environment.write(output);
  return EXIT.ok;
}

/** Writes `text`, or with `--output-as=xml` a result that holds the elements `xml`. */
export async function writeAnswer(
  given: OutputGiven,
  context: ToolContext,
  answer: { readonly text?: string; readonly xml?: readonly XmlElement[]; readonly exit?: number },
): Promise<number> {
  const { text = "", xml = [], exit = EXIT.ok } = answer;
  const output = wantsXml(given) ? pacemakerResult(context.request, xml, exit) : text;
  await writeResult(given, context, output);
  return exit;
}

export interface Listing {
  readonly list: XmlElement;
  /** The XML element of each name. */
  readonly item: Omit<TextElement, "text">;
  readonly names: readonly string[];
}

/** Writes one line, or one XML element, for each name. */
export function writeNames(
  given: OutputGiven,
  context: ToolContext,
  { list, item, names }: Listing,
): Promise<number> {
  const items = names.map((text) => ({ ...item, text }));
  const text = names.map((name) => `${name}\n`).join("");
  const output = wantsXml(given) ? pacemakerTexts(context.request, list, items) : text;
  return writeResult(given, context, output);
}

/** One command of a tool. */
export type Work<Given> = (given: Given, context: ToolContext) => Promise<number>;

/** Applies the output flags to a change that prints plain lines. Its XML holds only the status. */
export function asChange<Given extends OutputGiven>(work: Work<Given>): Work<Given> {
  return async (given, context) => {
    if (!wantsXml(given) && !given.has("outputTo")) return work(given, context);
    let text = "";
    const write = (more: string): void => void (text += more);
    const print = (line: string): void => write(`${line}\n`);
    const environment = { ...context.cli.environment, write };
    const cli = { ...context.cli, environment, print, printLine: print, printText: print };
    const exit = await work(given, { ...context, cli });
    return writeAnswer(given, context, { text, exit });
  };
}

/** Applies the output flags to a query that has no XML form. */
export function asText<Given extends OutputGiven>(work: Work<Given>): Work<Given> {
  return (given, context) => {
    if (!wantsXml(given)) return asChange(work)(given, context);
    throw new CommandFailure(EXIT.usage, "this command prints only text: omit --output-as=xml");
  };
}
