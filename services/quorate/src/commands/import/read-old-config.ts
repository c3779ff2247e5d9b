/** Reads another cluster manager's configuration files, in any common text encoding. */
import { open } from "node:fs/promises";
import { resolve } from "node:path";
import { type CliEnvironment, CommandFailure, EXIT, readErrorText } from "@quorate/cli";

/** The maximum file size, which is far larger than any real configuration file. */
const BYTES_MAX = 131_072;

export async function readOldFile(file: string, environment: CliEnvironment): Promise<string> {
  const { decodeText } = await import("@quorate/runtime");
  const bytes = await readOldBytes(file, environment);
  if (bytes.includes(0) && bytes[0] !== 0xff && bytes[0] !== 0xfe) {
    throw new CommandFailure(EXIT.badData, `${file} is not a text file`);
  }
  return decodeText(bytes).text;
}

/** Reads raw bytes, because a key file may be binary. */
export async function readOldBytes(file: string, environment: CliEnvironment): Promise<Buffer> {
  const path = resolve(environment.env["INIT_CWD"] ?? environment.cwd, file);
  const buffer = Buffer.alloc(BYTES_MAX + 1);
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
  if (length <= BYTES_MAX) return buffer.subarray(0, length);
  throw new CommandFailure(EXIT.badData, `${file} is larger than 128 KiB: is it the right file?`);
}
