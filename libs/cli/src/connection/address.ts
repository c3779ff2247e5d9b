/**
 * Which policy-engine is asked: the option, else the environment, else the cluster that the user
 * has chosen, else this node's own socket.
 */
import { readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";

const DEFAULT_ADDRESS = "unix:/run/quorate/policy-engine.sock";

/**
 * QUORATE_SOCKET is an address, or the path of a socket. QUORATE_CONFIG names the node's
 * configuration, whose `paths.run` holds the socket. What else is wrong with that file does not
 * matter here: the services may go on without it, and a node must be able to leave.
 * @throws QuorateError QUORATE_CONFIG_INVALID when `paths.run` cannot be read from it.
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
  const { DEFAULT_CONFIG_FILE, loadConfig, serviceAddress, verifyConfig } =
    await import("@quorate/runtime"); // half a second that most calls need not wait
  const { reading } = verifyConfig({ file, env, service: "node" });
  const written = reading?.holds(["paths", "run"]) === true ? reading.config?.paths.run : undefined;
  const address =
    written === undefined ? DEFAULT_ADDRESS : serviceAddress(written, "policy-engine");
  if (address !== DEFAULT_ADDRESS || file === DEFAULT_CONFIG_FILE) return address;
  return serviceAddress(loadConfig({ file, env }).paths.run, "policy-engine");
}

/** A path alone means a unix socket. */
function addressOf(text: string): string {
  return text.startsWith("/") || text.startsWith("./") ? `unix:${text}` : text;
}
