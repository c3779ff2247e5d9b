/** Reads and writes small files: configuration, secrets, ids. Larger data belongs in the store. */
import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { access, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { type BootId, QuorateError } from "@quorate/core";
import { badInputText, isBadInput } from "./bad-input.ts";
import { readBytes } from "./read-bytes.ts";

function isErrno(error: unknown, code: string): boolean {
  return error instanceof Error && (error as NodeJS.ErrnoException).code === code;
}

/**
 * Reads a key or one of our own files as UTF-8. Unlike `decodeText`, keeps a byte order mark and
 * refuses no byte, because every release must read the same key from a file.
 * @throws QuorateError QUORATE_NOT_FOUND if it does not exist, or QUORATE_CONFIG_INVALID if it is
 *   too large. Other I/O errors propagate.
 */
export async function readText(path: string): Promise<string> {
  try {
    return (await readBytes(path)).toString();
  } catch (error) {
    if (isBadInput(error))
      throw new QuorateError("QUORATE_CONFIG_INVALID", badInputText(path, error), { cause: error });
    if (isErrno(error, "ENOENT"))
      throw new QuorateError("QUORATE_NOT_FOUND", `${path}: no such file`, { cause: error });
    throw error;
  }
}

/**
 * Replaces a file atomically and durably: writes a temporary file, fsyncs it, renames it, and
 * fsyncs the directory. After a power failure the file has either its old or its new content.
 */
export async function writeDurable(
  path: string,
  text: string | Uint8Array,
  mode = 0o640,
  temporary: string = `${path}.${randomBytes(6).toString("hex")}.tmp`,
): Promise<void> {
  try {
    const file = await open(temporary, "wx", mode);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Makes the creation, renaming or removal of the directory's entries durable. */
export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/** @throws QuorateError QUORATE_NOT_FOUND if the file is missing or empty. */
export async function readBootId(path: string): Promise<BootId> {
  const bootId = (await readText(path)).trim();
  if (bootId === "") throw new QuorateError("QUORATE_NOT_FOUND", `${path}: holds no boot id`);
  return bootId;
}

/**
 * Reads a password or key, without the trailing newline.
 * @throws QuorateError QUORATE_NOT_FOUND. The message never contains the secret.
 */
export async function readSecret(path: string): Promise<string> {
  return (await readText(path)).replace(/\r?\n$/, "");
}

/** True if the path exists and is visible to this process. */
export async function exists(path: string): Promise<boolean> {
  try {
    await access(path, constants.F_OK);
    return true;
  } catch {
    return false;
  }
}
