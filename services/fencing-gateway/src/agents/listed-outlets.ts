/**
 * Some agents take every answer of their device but "on" for off. By SNMP v2c and v3 that includes
 * "there is no such outlet", so a wrong number in `pcmk_host_map` would count as a node that is
 * off. So would a node whose virtual machine has another name: fence_virtd says off of one it does
 * not know. Their off is believed only of an outlet that they list. Source: fence-agents 4.12.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";

const AGENTS = new Set([
  "fence_apc_snmp",
  "fence_cisco_mds",
  "fence_emerson",
  "fence_ibmblade",
  "fence_intelmodular",
  "fence_ipdu",
  "fence_tripplite_snmp",
]);
/** Their plugs are virtual machines, by name or UUID. */
const VIRTUAL = new Set(["fence_virt", "fence_xvm"]);
/** `2`, `1:2`, `1.1.2` or `fc1/2`. Names are looked up by the agents themselves. */
const NUMBER = /^(?:(?:\d+[:.])*\d+|fc\d+\/\d+)$/i;
/**
 * What stands for a name in the list of a device that has no outlets where the agent looks for
 * them.
 */
const NO_OUTLETS = /^no (?:such|more)/i;

export function needsList({ device, action, plug }: DeviceRun, result: DeviceResult): boolean {
  const saysOff = action === "status" && result.kind === "done" && result.powered === false;
  if (!saysOff || plug === null) return false;
  return VIRTUAL.has(device.agent) || (AGENTS.has(device.agent) && NUMBER.test(plug));
}

/**
 * `off`: what the agent said of the plug. `list`: what it said when it was asked for its outlets.
 */
export function judgeOff(off: DeviceResult, run: DeviceRun, list: DeviceResult): DeviceResult {
  const plug = run.plug!;
  if (list.kind !== "done") {
    const detail = `says off, but does not list its outlets: ${list.detail}`;
    return { kind: "unverified", detail };
  }
  if (VIRTUAL.has(run.device.agent)) {
    const isThere =
      list.targets.includes(plug) || Object.hasOwn(list.plugs ?? {}, plug.toLowerCase());
    return isThere ? off : { kind: "failed", detail: `no virtual machine ${plug}` };
  }
  const hasOutlets = !Object.keys(list.plugs ?? {}).some((name) => NO_OUTLETS.test(name));
  const wanted = plug.toLowerCase();
  const isListed = list.targets.some((one) => one === wanted || one.endsWith(`:${wanted}`));
  // An empty list is one by SNMP v1, where an outlet that is not there is an error
  if (hasOutlets && (list.targets.length === 0 || isListed)) return off;
  return { kind: "failed", detail: `no outlet ${plug}` };
}
