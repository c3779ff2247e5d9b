/**
 * Whether a fence agent can tell one machine from another: by its meta-data, which it gives without
 * touching a device. Source: ClusterLabs FenceAgentAPI.
 */
import { parseMetaData } from "@quorate/ocf";

const PLUGS: readonly string[] = ["plug", "port"];
/** Agents with this parameter have no plugs: it makes the plug another word for their address. */
const ADDRESS_AS_PLUG = "port_as_ip";

/**
 * False also when it does not say: a machine that is not certain is not switched off.
 * `hostArgument`: `pcmk_host_argument`, another name for the plug; "" for none.
 */
export function takesPlug(metaData: string, hostArgument: string): boolean {
  const read = parseMetaData(metaData);
  if (!read.ok) return false;
  const names = read.value.parameters.map(({ name }) => name);
  if (names.includes(ADDRESS_AS_PLUG)) return false;
  // A small script may list no parameters at all
  return names.length === 0 || [...PLUGS, hostArgument].some((name) => names.includes(name));
}
