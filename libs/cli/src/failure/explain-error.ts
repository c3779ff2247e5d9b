/** Prints the error and advice for a failed command, and returns its exit code. */
import { isQuorateError } from "@quorate/core";
import { CommanderError } from "commander";
import { adviceFor } from "./advice.ts";
import type { Cli } from "../cli.ts";
import { newKeysText } from "../connection/detect-changed-ca.ts";
import { defectLine } from "./defect-report.ts";
import { CommandFailure, EXIT, exitOfCode } from "./exit-code.ts";

export interface Failed {
  /** Program name, used as the prefix of the message. */
  readonly program: string;
  /** The `quorate` subcommand without its arguments, such as `cib query`. */
  readonly command: string;
  readonly cli: Cli;
}

export async function explainError(
  error: unknown,
  { program, command, cli }: Failed,
): Promise<number> {
  const { environment } = cli;
  // Omit the error code for Pacemaker-compatible tools, whose callers expect Pacemaker's output.
  const codeLine = (code: string): string => (program.startsWith("quorate") ? `(${code})\n` : "");
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) return EXIT.ok;
    environment.writeError(codeLine("QUORATE_USAGE")); // commander already printed the message
    return EXIT.usage;
  }
  if (error instanceof CommandFailure) {
    environment.writeError(`${program}: ${error.message}\n${codeLine(error.errorCode)}`);
    return error.exit;
  }
  if (isQuorateError(error)) {
    const address = error.code === "QUORATE_CONFIG_INVALID" ? "" : await cli.address();
    const renewed =
      error.code === "QUORATE_DISCONNECTED" ? await newKeysText(address, environment.env) : null;
    if (renewed !== null) {
      environment.writeError(`${program}: ${renewed}\n(${error.code})\n`);
      return exitOfCode(error.code);
    }
    const advice = adviceFor(error.code, { command, address });
    environment.writeError(`${program}: ${error.message}\n${advice}\n(${error.code})\n`);
    return exitOfCode(error.code);
  }
  const keep = (details: string): string | null => environment.keepDetails?.(details) ?? null;
  environment.writeError(`${defectLine(error, keep)}\n`);
  return EXIT.error;
}
