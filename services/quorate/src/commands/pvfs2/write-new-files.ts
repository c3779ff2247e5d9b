/** Writes generated files, all or nothing, without overwriting any existing file. */
import { mkdir, unlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type CliEnvironment, CommandFailure, EXIT } from "@quorate/cli";

export interface NewFile {
  readonly name: string;
  readonly content: string;
}

/**
 * Writes the files so that only their owner can read them, because they may contain fence device
 * passwords.
 * @throws CommandFailure
 */
export async function writeNewFiles(
  directory: string,
  files: readonly NewFile[],
  { env, cwd }: Pick<CliEnvironment, "env" | "cwd">,
): Promise<void> {
  const place = resolve(env["INIT_CWD"] ?? cwd, directory);
  const written: string[] = [];
  let name = directory;
  try {
    await mkdir(place, { recursive: true });
    for (const file of files) {
      name = join(directory, file.name);
      const path = join(place, file.name);
      await writeFile(path, file.content, { flag: "wx", mode: 0o600, flush: true });
      written.push(path);
    }
  } catch (error) {
    // remove only the files that this call created
    await Promise.all(written.map((path) => unlink(path).catch(() => {})));
    throw failureOf(error as NodeJS.ErrnoException, name);
  }
}

function failureOf({ code, message }: NodeJS.ErrnoException, name: string): CommandFailure {
  if (code !== "EEXIST") {
    return new CommandFailure(EXIT.cannotCreate, `${name} cannot be written: ${code ?? message}`);
  }
  const advice = "nothing was written. Move it away, or choose another --output-dir";
  return new CommandFailure(EXIT.cannotCreate, `${name} already exists: ${advice}`);
}
