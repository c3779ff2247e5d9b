/**
 * Writes FILE arguments. Paths are relative to the user's working directory; `-` means standard
 * output.
 */
import { resolve } from "node:path";
import { reasonOf } from "@quorate/core";
import type { CliEnvironment } from "./environment.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/**
 * Writes a file that only its owner can read, because the content may include fence device
 * passwords.
 */
export async function writeOutputFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  await write(file, content, environment, (path) => environment.writeFile(path, content));
}

/** Like `writeOutputFile`, but atomic: a failed write leaves the previous content intact. */
export async function replaceOutputFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  await write(file, content, environment, (path) => environment.replaceFile(path, content));
}

/**
 * Atomically writes a file that other users, such as a web server, need to read. The content must
 * not include secrets. An existing file keeps its owner and mode.
 */
export async function replacePublicFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  await write(file, content, environment, (path) =>
    environment.replaceFile(path, content, { keepsOwner: true, mode: 0o644 }),
  );
}

async function write(
  file: string,
  content: string,
  environment: CliEnvironment,
  store: (path: string) => Promise<void>,
): Promise<void> {
  if (file === "-") return environment.write(content);
  const path = resolve(environment.env["INIT_CWD"] ?? environment.cwd, file);
  try {
    await store(path);
  } catch (error) {
    throw new CommandFailure(
      EXIT.cannotCreate,
      `${file} cannot be written: ${(error as NodeJS.ErrnoException).code ?? reasonOf(error)}`,
    );
  }
}
