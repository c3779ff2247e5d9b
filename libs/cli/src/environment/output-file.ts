/** FILE arguments that are written: relative to where the user stands, `-` for standard output. */
import { resolve } from "node:path";
import type { CliEnvironment } from "./environment.ts";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

/** What is written may hold passwords of fence devices: the file is for its owner only. */
export async function writeOutputFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  await write(file, content, { environment, how: "writeFile" });
}

/** The same for a file that somebody will rely on: a write that fails leaves what was there. */
export async function replaceOutputFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  await write(file, content, { environment, how: "replaceFile" });
}

/**
 * The same for what holds no secret, and others are to read: a web server. Who may read an old file
 * still may.
 */
export async function replacePublicFile(
  file: string,
  content: string,
  environment: CliEnvironment,
): Promise<void> {
  const replaceFile = (path: string, text: string): Promise<void> =>
    environment.replaceFile(path, text, { keepsOwner: true, mode: 0o644 });
  await write(file, content, { environment: { ...environment, replaceFile }, how: "replaceFile" });
}

interface Way {
  readonly environment: CliEnvironment;
  readonly how: "writeFile" | "replaceFile";
}

async function write(file: string, content: string, { environment, how }: Way): Promise<void> {
  if (file === "-") return environment.write(content);
  const path = resolve(environment.env["INIT_CWD"] ?? environment.cwd, file);
  try {
    await environment[how](path, content);
  } catch (error) {
    throw new CommandFailure(
      EXIT.cannotCreate,
      `${file} cannot be written: ${(error as NodeJS.ErrnoException).code ?? String(error)}`,
    );
  }
}
