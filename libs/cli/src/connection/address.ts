/**
 * Chooses the policy-engine to connect to. In order of precedence: `--connect`, environment
 * variables, the user's current context, the local socket.
 */
import { readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";

const DEFAULT_ADDRESS = "unix:/run/quorate/policy-engine.sock";

/**
 * Returns the policy-engine address. QUORATE_SOCKET holds an address or a socket path.
 * QUORATE_CONFIG names the node's configuration file, whose `paths.run` directory contains the
 * socket. Errors elsewhere in that file are ignored, so that an administrator can still reach the
 * running services and make the node leave the cluster.
 * @throws QuorateError QUORATE_CONFIG_INVALID if `paths.run` cannot be read from the file.
 */
export async function chooseAddress(
  option: string | undefined,
  env: EnvironmentVariables,
): Promise<string> {
  if (option !== undefined) return addressOf(option);
  const socket = env["QUORATE_SOCKET"];
  if (socket !== undefined && socket !== "") return addressOf(socket);
  const file = env["QUORATE_CONFIG"];
  if (file === undefined || file === "")
    return (await readContexts(env)).present ?? DEFAULT_ADDRESS;
  const { configuredAddress } = await import("./configured-address.ts");
  return configuredAddress(file, env, DEFAULT_ADDRESS);
}

/** Treats a bare path as a unix socket address. */
function addressOf(text: string): string {
  return text.startsWith("/") || text.startsWith("./") ? `unix:${text}` : text;
}
