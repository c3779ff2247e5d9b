/**
 * Shadow CIBs: copies of the cluster's configuration to try changes on, by name. `CIB_shadow=NAME`
 * makes all commands work on the copy. As with Pacemaker, each user has his own.
 */
import { join } from "node:path";
import { type CliEnvironment, CommandFailure, EXIT } from "@quorate/cli";

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;

type Variables = CliEnvironment["env"];

/** Of the user, or `CIB_shadow_dir`. @throws CommandFailure when the name could be a path */
export function shadowFile(name: string, env: Variables): string {
  if (!NAME.test(name)) {
    const message = `${name} cannot be the name of a shadow CIB: expected letters, digits, . - _`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const folder = env["CIB_shadow_dir"] || join(env["HOME"] || "/root", ".cib");
  return join(folder, `shadow.${name}`);
}

/** The file that stands in for the cluster; null: none does. */
export function cibFileOf(env: Variables): string | null {
  const shadow = env["CIB_shadow"] ?? "";
  return shadow === "" ? env["CIB_file"] || null : shadowFile(shadow, env);
}
