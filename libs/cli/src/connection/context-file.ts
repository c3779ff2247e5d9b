/**
 * Stores the addresses and credentials of the remote clusters that the user has logged in to, in a
 * file that only the user can read.
 */
import { dirname } from "node:path";
import {
  type ContextList,
  contextFile,
  readContexts as readContextFile,
} from "@quorate/client/contexts";
import { isQuorateError } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";

/** @throws CommandFailure when the file is damaged or cannot be read. */
export function readContexts(env: EnvironmentVariables): Promise<ContextList> {
  return readContextFile(env).catch((error: unknown) => {
    if (!isQuorateError(error)) throw error;
    throw new CommandFailure(
      "errno" in error.details ? EXIT.noInput : EXIT.configuration,
      error.message,
    );
  });
}

export async function writeContexts(env: EnvironmentVariables, list: ContextList): Promise<void> {
  const file = contextFile(env);
  if (file === null)
    throw new CommandFailure(EXIT.cannotCreate, "cannot save the login: HOME is not set");
  const { mkdir } = await import("node:fs/promises");
  const { writeDurable } = await import("@quorate/runtime");
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeDurable(file, `${JSON.stringify(list, null, 2)}\n`, 0o600);
  } catch (error) {
    const { code = "unknown error" } = error as NodeJS.ErrnoException;
    throw new CommandFailure(EXIT.cannotCreate, `${file} cannot be written (${code})`);
  }
}
