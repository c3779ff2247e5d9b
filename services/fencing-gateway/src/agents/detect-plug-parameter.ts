/**
 * Uses a fence agent's meta-data to decide whether the agent takes a plug parameter, and so can
 * distinguish between machines. Reading meta-data does not contact the device. Source: ClusterLabs
 * FenceAgentAPI.
 */
import { parseMetaData } from "@quorate/ocf";

const PLUGS: readonly string[] = ["plug", "port"];
/**
 * An agent that has this parameter has no real plugs: the parameter makes `plug` an alias for the
 * device's IP address.
 */
const ADDRESS_AS_PLUG = "port_as_ip";

/**
 * True if the agent takes a plug parameter. Returns false if the meta-data is unreadable, so that
 * an unidentified machine is never powered off. `hostArgument` is the value of
 * `pcmk_host_argument`, or "".
 */
export function takesPlug(metaData: string, hostArgument: string): boolean {
  const read = parseMetaData(metaData);
  if (!read.ok) return false;
  const names = read.value.parameters.map(({ name }) => name);
  if (names.includes(ADDRESS_AS_PLUG)) return false;
  // A small custom agent may list no parameters at all. Assume that such an agent takes a plug.
  return names.length === 0 || [...PLUGS, hostArgument].some((name) => names.includes(name));
}
