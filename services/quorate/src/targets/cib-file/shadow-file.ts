/**
 * Locates shadow CIBs: named copies of the configuration for trying out changes. `CIB_shadow=NAME`
 * makes all commands use the copy. As in Pacemaker, shadow CIBs are per user.
 */
import { join } from "node:path";
import { type CliEnvironment, CommandFailure, EXIT } from "@quorate/cli";

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;

type Variables = CliEnvironment["env"];

/**
 * Returns the file path, in `CIB_shadow_dir` or else ~/.cib.
 * @throws CommandFailure if the name is invalid, for example a path
 */
export function shadowFile(name: string, env: Variables): string {
  if (!NAME.test(name)) {
    const message = `${name} cannot be the name of a shadow CIB: expected letters, digits, . - _`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const directory = env["CIB_shadow_dir"] || join(env["HOME"] || "/root", ".cib");
  return join(directory, `shadow.${name}`);
}

/** Returns the CIB file selected by `CIB_shadow` or `CIB_file`, or null to use the live cluster. */
export function cibFileOf(env: Variables): string | null {
  const shadow = env["CIB_shadow"] ?? "";
  return shadow === "" ? env["CIB_file"] || null : shadowFile(shadow, env);
}

/**
 * Rejects the environment variables CIB_server and CIB_port, and an invalid CIB_shadow. These
 * variables select a different CIB, so ignoring them would make the tool modify the wrong CIB.
 */
export function refuseSources(env: Variables): void {
  cibFileOf(env);
  for (const name of ["CIB_server", "CIB_port"]) {
    if ((env[name] ?? "") === "") continue;
    const instead = "Name the node with QUORATE_SOCKET=HOST:PORT instead";
    throw new CommandFailure(EXIT.usage, `${name} is set, but not supported. ${instead}`);
  }
}
