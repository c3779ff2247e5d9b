/** Reads the environment file that the systemd units pass to the services. */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Variables, parseEnvironment } from "@quorate/core";

/**
 * Reads the file named `environment` in the directory of `configFile`. Returns no variables if that
 * file is unreadable.
 */
export async function environmentBeside(configFile: string): Promise<Variables> {
  try {
    return parseEnvironment(await readFile(join(dirname(configFile), "environment"), "utf8"));
  } catch {
    return {}; // the file is optional for systemd too
  }
}
