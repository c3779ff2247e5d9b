/** Finds a launcher in the `bin` directory of the checkout or package that this module is in. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Returns null if this installation lacks the program. */
export function findShippedProgram(name: string): string | null {
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    const program = join(at, "bin", name);
    if (existsSync(program)) return program;
  }
  return null;
}
