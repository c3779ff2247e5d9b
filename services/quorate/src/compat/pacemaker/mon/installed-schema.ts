/**
 * pcs validates crm_mon's XML against the schema of the installed Pacemaker, and rejects it if it
 * has an attribute that this schema lacks.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { CliEnvironment } from "@quorate/cli";

const SCHEMAS = "/usr/share/pacemaker";

export interface AllowedAttributes {
  /** The `fencing-*` names of the cluster options, which Pacemaker has since 3.0.2. */
  readonly hasFencingNames: boolean;
  /** `maintenance` of a resource, which Pacemaker has since 2.1.6. */
  readonly hasMaintenance: boolean;
}

/** Without an installed Pacemaker, all attributes are allowed. */
export function allowedAttributes(env: CliEnvironment["env"]): AllowedAttributes {
  const folder = join(env["PCMK_schema_directory"] || SCHEMAS, "api");
  const has = (schema: string, attribute: string): boolean =>
    !existsSync(join(folder, "api-result.rng")) ||
    readdirSync(folder)
      .filter((name) => name.startsWith(`${schema}-`) && name.endsWith(".rng"))
      .some((name) => readFileSync(join(folder, name), "utf8").includes(`"${attribute}"`));
  return {
    hasFencingNames: has("crm_mon", "fencing-enabled"),
    hasMaintenance: has("resources", "maintenance"),
  };
}
