/**
 * Guards against fence agents that report any device answer other than "on" as off. With SNMP v2c
 * and v3 such answers include "no such outlet", so a wrong outlet number in `pcmk_host_map` would
 * make a running node count as fenced. Likewise, fence_virtd reports an unknown virtual machine as
 * off. For these agents, the status "off" is trusted only if the plug appears in the agent's `list`
 * output. Source: fence-agents 4.12.
 */
import { type DeviceResult, type DeviceRun, describeDevice } from "@quorate/fencing-gateway";

/** A numeric plug: `2`, `1:2`, `1.1.2` or `fc1/2`. The agents validate named plugs themselves. */
const NUMBER = /^(?:(?:\d+[:.])*\d+|fc\d+\/\d+)$/i;
/**
 * If the device lacks the outlet table that the agent reads, the agent's `list` prints this SNMP
 * error in place of an outlet name.
 */
const NO_OUTLETS = /^no (?:such|more)/i;

export function needsList({ device, action, plug }: DeviceRun, result: DeviceResult): boolean {
  const saysOff = action === "status" && result.kind === "done" && result.powered === false;
  if (!saysOff || plug === null) return false;
  const missing = describeDevice(device).reportsMissingAsOff;
  return missing === "virtual-machine" || (missing === "outlet" && NUMBER.test(plug));
}

/**
 * Returns the `off` status result if `list` shows that the plug exists, and a failure otherwise.
 */
export function verifyPlugExists(
  off: DeviceResult,
  run: DeviceRun,
  list: DeviceResult,
): DeviceResult {
  const plug = run.plug!;
  if (list.kind !== "done") {
    const detail = `reports off, but listing its outlets failed: ${list.detail}`;
    return { kind: "unverified", detail };
  }
  const aliases = (list.list ?? []).map(({ alias }) => alias);
  if (describeDevice(run.device).reportsMissingAsOff === "virtual-machine") {
    const isThere = list.targets.includes(plug) || aliases.includes(plug.toLowerCase());
    return isThere ? off : { kind: "failed", detail: `no virtual machine ${plug}` };
  }
  const hasOutlets = !aliases.some((name) => NO_OUTLETS.test(name));
  const wanted = plug.toLowerCase();
  const isListed = list.targets.some((one) => one === wanted || one.endsWith(`:${wanted}`));
  // An empty list means that the agent uses SNMP v1. With that version, the status query for a
  // missing outlet would already have failed, so the outlet exists.
  if (hasOutlets && (list.targets.length === 0 || isListed)) return off;
  return { kind: "failed", detail: `no outlet ${plug}` };
}
