/** The variables that the units give to the services, beside those of whoever types a command. */
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Variables, parseEnvironment } from "@quorate/core";

/** /etc/quorate/environment for /etc/quorate/quorate.yaml. Without the file there are none. */
export async function environmentBeside(configFile: string): Promise<Variables> {
  try {
    return parseEnvironment(await readFile(join(dirname(configFile), "environment"), "utf8"));
  } catch {
    return {}; // systemd does without it too
  }
}
