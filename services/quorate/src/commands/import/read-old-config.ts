/** Reads another cluster manager's configuration files. */
import { resolve } from "node:path";
import { type Cli, type CliEnvironment, CommandFailure, EXIT, inputFailure } from "@quorate/cli";
import type { Issue, Result, TextFormat } from "@quorate/core";
import { decodeText, readBytes } from "@quorate/runtime/input";
import { countText, issueLine } from "@quorate/terminal";

/** The default limit, which is far larger than any real file of Heartbeat or Corosync. */
const KIB_MAX = 128;

export async function readOldFile(
  file: string,
  environment: CliEnvironment,
  format: TextFormat,
  kibMax: number = KIB_MAX,
): Promise<string> {
  try {
    return decodeText(await readBytes(resolvePath(file, environment), kibMax * 1_024), format);
  } catch (error) {
    throw inputFailure(file, error);
  }
}

/** Reads raw bytes, because a key file may be binary. */
export async function readOldBytes(file: string, environment: CliEnvironment): Promise<Buffer> {
  try {
    return await readBytes(resolvePath(file, environment), KIB_MAX * 1_024);
  } catch (error) {
    throw inputFailure(file, error);
  }
}

export function resolvePath(path: string, { env, cwd }: CliEnvironment): string {
  return resolve(env["INIT_CWD"] ?? cwd, path);
}

/**
 * Unwraps a parse result.
 * @throws CommandFailure after printing every problem with its line number
 */
export function accept<T>(cli: Cli, file: string, read: Result<T, readonly Issue[]>): T {
  if (read.ok) return read.value;
  for (const issue of read.error) cli.environment.writeError(`${issueLine(file, issue)}\n`);
  const message = `${file} cannot be imported (${countText(read.error)}). Nothing was written`;
  throw new CommandFailure(EXIT.badData, message);
}
