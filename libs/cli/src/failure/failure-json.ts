/** The JSON form of a failure: an error code from docs/reference/errors.md and a message. */
import { isQuorateError, reasonOf } from "@quorate/core";
import { CommanderError } from "commander";
import { CommandFailure } from "./exit-code.ts";

export interface FailureJson {
  readonly code: string;
  readonly message: string;
}

export function failureOf(error: unknown): FailureJson {
  if (error instanceof CommanderError) {
    return { code: "QUORATE_USAGE", message: error.message.replace(/^error: /, "") };
  }
  if (error instanceof CommandFailure) return { code: error.errorCode, message: error.message };
  const code = isQuorateError(error) ? error.code : "QUORATE_DEFECT";
  return { code, message: reasonOf(error) };
}
