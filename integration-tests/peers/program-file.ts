/**
 * Selects the file from which a unit test starts one of Quorate's programs. A bundled program needs
 * less than half the CPU time to start, but bundling takes seconds. A run of all unit tests
 * therefore bundles the programs first, and a run of single files uses the sources.
 */
import { bundlePrograms, installation } from "../src/testbed/installation.ts";

const SERVICES = [
  "node",
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
] as const;

const isBundled = process.env["QUORATE_TEST_BUNDLED"] === "1";

/** Returns the file to start for `source`, the absolute path of a service's `main.ts`. */
export function programFile(source: string): string {
  const service = SERVICES.find((name) => source.endsWith(`/services/${name}/src/main.ts`));
  if (service === undefined) throw new Error(`${source} is not the main.ts of a service`);
  return isBundled ? installation.program(service) : source;
}

/** Vitest's global setup, which runs once before the first test file. */
export function setup(): void {
  if (isBundled) bundlePrograms();
}
