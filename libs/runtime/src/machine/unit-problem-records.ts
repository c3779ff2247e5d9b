/**
 * Passes the problems of systemd units from the executor, which finds them, to the policy-engine,
 * which reports them. The files are in the run directory, so a reboot clears them.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const DIRECTORY = "unit-problems";

/** Records the unit's problem; null clears the record. File system errors propagate. */
export function recordUnitProblem(run: string, unit: string, problem: string | null): void {
  const file = join(run, DIRECTORY, unit);
  if (problem === null) return rmSync(file, { force: true });
  mkdirSync(join(run, DIRECTORY), { recursive: true });
  writeFileSync(file, problem);
}

/** Returns the recorded problems, ordered by unit. */
export function readUnitProblems(run: string): readonly string[] {
  const directory = join(run, DIRECTORY);
  if (!existsSync(directory)) return [];
  try {
    return readdirSync(directory)
      .toSorted()
      .map((unit) => readFileSync(join(directory, unit), "utf8"))
      .filter((problem) => problem !== "");
  } catch {
    return []; // a record was just removed
  }
}
