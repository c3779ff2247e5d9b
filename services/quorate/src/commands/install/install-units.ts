/** Installs a version's systemd units in /etc/systemd/system. */
import { existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { writeDurable } from "@quorate/runtime";

const UNITS = "deploy/systemd";
const MODE = 0o644;

export interface InstalledUnits {
  readonly changed: readonly string[];
  /**
   * The unit files that the administrator had edited. Each edited file is saved as NAME.old before
   * it is replaced.
   */
  readonly edited: readonly string[];
}

/**
 * Copies the systemd units from the directory `version` to the directory `units`. `before` is the
 * previous version's directory. An installed unit that differs from the previous version's copy
 * counts as locally edited.
 */
export async function installUnits(
  version: string,
  { units, before }: { readonly units: string; readonly before: string | null },
): Promise<InstalledUnits> {
  mkdirSync(units, { recursive: true });
  const changed: string[] = [];
  const edited: string[] = [];
  for (const name of readdirSync(join(version, UNITS)).toSorted()) {
    const text = readFileSync(join(version, UNITS, name), "utf8");
    const present = textOf(join(units, name));
    if (present === text) continue;
    const shipped = before === null ? null : textOf(join(before, UNITS, name));
    if (present !== null && present !== shipped) {
      await writeDurable(join(units, `${name}.old`), present, MODE);
      edited.push(name);
    }
    await writeDurable(join(units, name), text, MODE);
    changed.push(name);
  }
  return { changed, edited };
}

function textOf(file: string): string | null {
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}
