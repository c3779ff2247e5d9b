/**
 * Records each service's configuration problems for `quorate status`. The files are in the run
 * directory, so a reboot clears them.
 */
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { QuorateConfig } from "./config-schema.ts";
import type { ServiceName } from "./named-files.ts";

export interface ConfigTrouble {
  readonly service: string;
  /** One line each, with file, line and field. */
  readonly problems: readonly string[];
}

type Paths = Pick<QuorateConfig["paths"], "run">;

function folderOf({ run }: Paths): string {
  return join(run, "config-trouble");
}

/** An empty list clears the service's record. File system errors propagate. */
export function tellConfigTrouble(
  paths: Paths,
  service: ServiceName,
  problems: readonly string[],
): void {
  const folder = folderOf(paths);
  rmSync(join(folder, service), { force: true });
  if (problems.length === 0) return;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, service), problems.join("\n"), { mode: 0o600 });
}

export function readConfigTrouble(paths: Paths): ConfigTrouble[] {
  const folder = folderOf(paths);
  try {
    return readdirSync(folder)
      .toSorted()
      .map((service) => ({
        service,
        problems: readFileSync(join(folder, service), "utf8").split("\n"),
      }));
  } catch {
    return []; // nothing was recorded, or a record was just removed
  }
}
