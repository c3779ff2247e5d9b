/**
 * A failure of a command as programs read it: the code that docs/errors.md explains, and the text.
 */
import { isQuorateError, reasonOf } from "@quorate/core";
import { CommanderError } from "commander";
import { CommandFailure } from "./exit-code.ts";

export interface ToldFailure {
  readonly code: string;
  readonly message: string;
}

export function failureOf(error: unknown): ToldFailure {
  if (error instanceof CommanderError) {
    return { code: "QUORATE_USAGE", message: error.message.replace(/^error: /, "") };
  }
  if (error instanceof CommandFailure) return { code: error.errorCode, message: error.message };
  const code = isQuorateError(error) ? error.code : "QUORATE_DEFECT";
  return { code, message: reasonOf(error) };
}
