/**
 * Uses a fence agent's meta-data to decide whether it takes a plug, that is, whether it can tell
 * machines apart. Reading meta-data touches no device. Source: ClusterLabs FenceAgentAPI.
 */
import { parseMetaData } from "@quorate/ocf";

const PLUGS: readonly string[] = ["plug", "port"];
/** Agents with this parameter have no real plugs: it makes `plug` an alias for the address. */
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
  // A small script may list no parameters at all
  return names.length === 0 || [...PLUGS, hostArgument].some((name) => names.includes(name));
}
