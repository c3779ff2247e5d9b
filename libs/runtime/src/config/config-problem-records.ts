/**
 * Records each service's configuration problems for `quorate status`. The files are in the run
 * directory, so a reboot clears them.
 */
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { QuorateConfig } from "./config-schema.ts";
import type { ServiceName } from "./referenced-files.ts";

export interface ServiceConfigProblems {
  readonly service: string;
  /** One line of text per problem, naming the file, line number and key. */
  readonly problems: readonly string[];
}

type Paths = Pick<QuorateConfig["paths"], "run">;

function directoryOf({ run }: Paths): string {
  return join(run, "config-trouble");
}

/**
 * Records the service's problems; an empty list clears the record. File system errors propagate.
 */
export function recordConfigProblems(
  paths: Paths,
  service: ServiceName,
  problems: readonly string[],
): void {
  const directory = directoryOf(paths);
  rmSync(join(directory, service), { force: true });
  if (problems.length === 0) return;
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, service), problems.join("\n"), { mode: 0o600 });
}

export function readConfigProblems(paths: Paths): ServiceConfigProblems[] {
  const directory = directoryOf(paths);
  try {
    return readdirSync(directory)
      .toSorted()
      .map((service) => ({
        service,
        problems: readFileSync(join(directory, service), "utf8").split("\n"),
      }));
  } catch {
    return []; // nothing was recorded, or a record was just removed
  }
}
