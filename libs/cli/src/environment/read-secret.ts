/** Reads a password or token so that neither the screen nor the process list shows it. */
import { PLAIN_TEXT } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import type { CliEnvironment } from "./environment.ts";
import { readInputFile } from "./input-file.ts";

/**
 * Asks without echo if standard input is a terminal. Otherwise reads standard input to its end, and
 * drops the line breaks there.
 */
export async function readSecretInput(
  environment: CliEnvironment,
  prompt: string,
): Promise<string> {
  const typed = await environment.askHidden?.(prompt);
  if (typed === null) throw new CommandFailure(EXIT.usage, "cancelled; nothing was changed");
  return typed ?? (await readInputFile("-", environment, PLAIN_TEXT)).replace(/(?:\r?\n)+$/, "");
}
