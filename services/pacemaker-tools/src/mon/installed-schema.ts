/**
 * pcs validates crm_mon's XML against the schema of the installed Pacemaker, and rejects it if it
 * has an attribute that this schema lacks.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { CliEnvironment } from "@quorate/cli";

const SCHEMAS = "/usr/share/pacemaker";

/** True unless a Pacemaker before 3.0.2 is installed, which lacks the `fencing-*` attributes. */
export function allowsFencingNames(env: CliEnvironment["env"]): boolean {
  const folder = join(env["PCMK_schema_directory"] || SCHEMAS, "api");
  if (!existsSync(join(folder, "api-result.rng"))) return true;
  return readdirSync(folder)
    .filter((name) => /^crm_mon-.*\.rng$/.test(name))
    .some((name) => readFileSync(join(folder, name), "utf8").includes('"fencing-enabled"'));
}
