/**
 * Uses a fence agent's meta-data to decide whether the agent takes a plug parameter, and so can
 * distinguish between machines. Reading meta-data does not contact the device. Source: ClusterLabs
 * FenceAgentAPI.
 */
import { type FenceDevice, readDeviceOptions } from "@quorate/fencing-gateway";
import { parseMetaData } from "@quorate/ocf";

const PLUGS: readonly string[] = ["plug", "port"];
/**
 * An agent that has this parameter has no real plugs: the parameter makes `plug` an alias for the
 * device's IP address.
 */
const ADDRESS_AS_PLUG = "port_as_ip";

/**
 * True if the agent's `status` can tell nodes apart. `metaData` is null if the agent printed none.
 * Unreadable metadata counts against the agent, so that an unidentified machine is never powered
 * off, unless the administrator has set `pcmk_host_check=status` for all nodes alike.
 */
export function takesPlug(metaData: string | null, device: FenceDevice): boolean {
  const { isCheckGiven, hostMap, hostList, hostArgument } = readDeviceOptions(device);
  const read = metaData === null ? null : parseMetaData(metaData);
  if (read?.ok !== true) return isCheckGiven && hostMap.size + hostList.length === 0;
  const names = read.value.parameters.map(({ name }) => name);
  if (names.includes(ADDRESS_AS_PLUG)) return false;
  const passed = hostArgument.name === null ? [] : [...PLUGS, hostArgument.name];
  const selectors = isCheckGiven ? [...passed, "nodename"] : passed;
  // A small custom agent may list no parameters at all. Assume that such an agent takes a plug.
  return names.length === 0 || selectors.some((name) => names.includes(name));
}
