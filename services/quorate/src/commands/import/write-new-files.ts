/** Writes a set of files, all or nothing, without overwriting any existing file. */
import { chmod, mkdir, open, readFile, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { SetupFile } from "@quorate/setup";

const PRIVATE = 0o600;
const OTHERS = 0o077;

/**
 * Returns the paths of the files that were created.
 * @throws CommandFailure if a file exists with different content or cannot be written
 */
export async function writeNewFiles(
  directory: string,
  files: readonly SetupFile[],
): Promise<readonly string[]> {
  const isThere = await Promise.all(
    files.map((file) => hasContent(join(directory, file.path), file)),
  );
  const missing = files.filter((_, index) => !isThere[index]);
  const written: string[] = [];
  try {
    for (const file of missing) {
      await writeNew(join(directory, file.path), file);
      written.push(file.path);
    }
  } catch (error) {
    for (const path of written) await rm(join(directory, path), { force: true });
    throw failure(error, directory);
  }
  return written;
}

/**
 * True if the file exists with this content, and false if the file is missing. Throws if the file
 * exists with different content.
 */
async function hasContent(path: string, { text, secret }: SetupFile): Promise<boolean> {
  let there: string;
  try {
    there = await readFile(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw failure(error, path);
  }
  if (there !== text) {
    const advice = "Move it away, or choose another --output-dir";
    const message = `${path} exists with different content. Nothing was written. ${advice}`;
    throw new CommandFailure(EXIT.cannotCreate, message);
  }
  if (secret && ((await stat(path)).mode & OTHERS) !== 0) await chmod(path, PRIVATE);
  return true;
}

async function writeNew(path: string, { text, secret }: SetupFile): Promise<void> {
  const directory = dirname(path);
  await mkdir(directory, { recursive: true, mode: directory.endsWith("/keys") ? 0o700 : 0o755 });
  const file = await open(path, "wx", secret ? PRIVATE : 0o644);
  try {
    await file.writeFile(text);
    await file.sync();
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  } finally {
    await file.close();
  }
}

function failure(error: unknown, place: string): CommandFailure {
  const { code, path = place } = error as NodeJS.ErrnoException;
  const message = `${path} cannot be written: ${code ?? String(error)}. Nothing was written`;
  return new CommandFailure(EXIT.cannotCreate, message);
}
