/**
 * Reads FILE arguments. Paths are relative to the user's working directory; `-` means standard
 * input.
 */
import { resolve } from "node:path";
import type { TextFormat } from "@quorate/core";
import { badInputText, isBadInput } from "@quorate/runtime/input";
import type { CliEnvironment } from "./environment.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/**
 * Reads an input file. A relative path is resolved against INIT_CWD if that variable is set,
 * because `npm run` changes the working directory to the package directory. The default format is
 * XML.
 */
export async function readInputFile(
  file: string,
  environment: CliEnvironment,
  format?: TextFormat,
): Promise<string> {
  const path = resolve(environment.env["INIT_CWD"] ?? environment.cwd, file);
  try {
    return await (file === "-"
      ? environment.readInput(format)
      : environment.readFile(path, format));
  } catch (error) {
    throw inputFailure(file === "-" ? "standard input" : file, error);
  }
}

/** Explains why the input with the given name could not be read. */
export function inputFailure(name: string, error: unknown): CommandFailure {
  if (isBadInput(error)) return new CommandFailure(EXIT.badData, badInputText(name, error));
  const exit = error instanceof CommandFailure ? error.exit : EXIT.noInput;
  return new CommandFailure(exit, `${name} cannot be read: ${readErrorText(error)}`);
}

export function readErrorText(error: unknown): string {
  if (error instanceof CommandFailure) return error.message;
  const code = (error as NodeJS.ErrnoException).code;
  if (code === "ENOENT") return "there is no such file";
  if (code === "EACCES") return "permission denied";
  if (code === "EISDIR") return "it is a directory";
  return code ?? String(error);
}
