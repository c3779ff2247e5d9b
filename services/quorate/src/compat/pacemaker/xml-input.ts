/** Reads and parses the XML that a tool is given as text, in a file or on standard input. */
import { type XmlElement, parseXml } from "@quorate/cib";
import { CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";
import type { FlagValues, ToolContext } from "./tool.ts";

export interface Input {
  readonly text: string;
  readonly name: string;
}

/** Returns null if the command line names no XML. */
export async function readInput(
  given: FlagValues<"text" | "pipe" | "file">,
  { cli }: ToolContext,
): Promise<Input | null> {
  const text = given.value("text");
  if (text !== null) return { text, name: "--xml-text" };
  const file = given.has("pipe") ? "-" : given.value("file");
  if (file === null) return null;
  const name = file === "-" ? "standard input" : file;
  return { text: await readInputFile(file, cli.environment), name };
}

/** @throws CommandFailure with the exit code `exit`. Its message calls the document `what`. */
export function parseInput(
  { text, name }: Input,
  exit: number = EXIT.configuration,
  what = "XML",
): XmlElement {
  const parsed = parseXml(text);
  if (parsed.ok) return parsed.value;
  const reported = parsed.error.map((issue) => issueLine(name, issue)).join("\n");
  throw new CommandFailure(exit, `the ${what} cannot be read:\n${reported}`);
}
