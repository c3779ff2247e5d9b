/** Reads the environment file that the systemd units pass to the services. */
import { dirname, join } from "node:path";
import { type Variables, parseEnvironment } from "@quorate/core";
import { readBytes } from "@quorate/runtime/input";

/**
 * Reads the file named `environment` in the directory of `configFile`. Returns no variables if that
 * file is unreadable.
 */
export async function environmentBeside(configFile: string): Promise<Variables> {
  try {
    return parseEnvironment(String(await readBytes(join(dirname(configFile), "environment"))));
  } catch {
    return {}; // the file is optional for systemd too
  }
}
