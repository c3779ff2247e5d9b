/** Reads another cluster manager's configuration files, in any common text encoding. */
import { open } from "node:fs/promises";
import { resolve } from "node:path";
import { type Cli, type CliEnvironment, CommandFailure, EXIT, readErrorText } from "@quorate/cli";
import type { Issue, Result } from "@quorate/core";
import { countText, issueLine } from "@quorate/terminal";

/** The default limit, which is far larger than any real file of Heartbeat or Corosync. */
const KIB_MAX = 128;

export async function readOldFile(
  file: string,
  environment: CliEnvironment,
  kibMax: number = KIB_MAX,
): Promise<string> {
  const { decodeText } = await import("@quorate/runtime");
  const bytes = await readOldBytes(file, environment, kibMax);
  if (bytes.includes(0) && bytes[0] !== 0xff && bytes[0] !== 0xfe) {
    throw new CommandFailure(EXIT.badData, `${file} is not a text file`);
  }
  return decodeText(bytes).text;
}

/** Reads raw bytes, because a key file may be binary. */
export async function readOldBytes(
  file: string,
  environment: CliEnvironment,
  kibMax: number = KIB_MAX,
): Promise<Buffer> {
  const path = resolvePath(file, environment);
  const buffer = Buffer.alloc(kibMax * 1_024 + 1);
  let length = 0;
  try {
    const handle = await open(path);
    try {
      for (let read = 1; read > 0 && length < buffer.length; length += read) {
        read = (await handle.read(buffer, length, buffer.length - length)).bytesRead;
      }
    } finally {
      await handle.close();
    }
  } catch (error) {
    throw new CommandFailure(EXIT.noInput, `${file} cannot be read: ${readErrorText(error)}`);
  }
  if (length < buffer.length) return buffer.subarray(0, length);
  throw new CommandFailure(
    EXIT.badData,
    `${file} is larger than ${kibMax} KiB: is it the right file?`,
  );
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
