/** Finds a Pacemaker that runs on this machine, or that systemd will start at the next boot. */
import { join } from "node:path";
import type { PacemakerFacts } from "@quorate/health";
import { exists } from "@quorate/runtime";
import { isPacemakerRunning } from "./detect-pacemaker.ts";
import { enabledUnits } from "./enabled-units.ts";

const UNIT = "pacemaker.service";
const UNIT_DIRECTORIES = ["etc", "usr/local/lib", "usr/lib", "lib"];

/** `root` is the root of the file system. Runs no program. */
export async function inspectPacemaker(root = "/"): Promise<PacemakerFacts> {
  return { isRunning: isPacemakerRunning(join(root, "proc")), isEnabled: await isEnabled(root) };
}

async function isEnabled(root: string): Promise<boolean> {
  if (!(await exists(join(root, "run/systemd/system")))) return false;
  // Removing the package without purging it leaves the links that enabled the unit.
  const files = UNIT_DIRECTORIES.map((one) => join(root, one, "systemd/system", UNIT));
  if (!(await Promise.all(files.map((file) => exists(file)))).includes(true)) return false;
  const units = await enabledUnits({ standard: "systemd", type: UNIT }, join(root, "etc"));
  return units.includes(UNIT);
}
