/**
 * Determines which devices can fence a node, and with which plug. The DC (to choose devices) and
 * the gateway (to drive them) share this logic.
 */
import type { NodeName } from "@quorate/core";
import { AGENT_TABLE } from "../agents/agent-table.ts";
import { describeDevice } from "./device-description.ts";
import { readDeviceOptions } from "./device-options.ts";
import type { DeviceResult } from "../gateway/device-adapter-interface.ts";
import { type PlugLookup, lookUpPlug } from "./host-list.ts";
import type { Plug } from "./host-map.ts";
import type { FenceDevice } from "../types.ts";

/** True if the device can be used to fence the target, or must be queried to find out. */
export function mayFence(device: FenceDevice, target: NodeName): boolean {
  const isUnclear = device.context?.soleTarget?.kind === "unclear";
  return !isUnclear && describeDevice(device).refusal === null && coversNode(device, target);
}

/** True unless the configuration shows that the device is meant for other nodes only. */
export function coversNode(device: FenceDevice, target: NodeName): boolean {
  const sole = device.context?.soleTarget;
  if (sole?.kind === "node" && sameName([sole.node], target) === null) return false;
  return hasDynamicHosts(device) || plugFor(target, device) !== null;
}

/**
 * True if the device must be queried to learn which nodes it can fence. The query matters for
 * safety: a device that controls a single machine would otherwise power off that machine for any
 * target and report success.
 */
export function hasDynamicHosts(device: FenceDevice): boolean {
  const { hostCheck } = readDeviceOptions(device);
  return hostCheck === "dynamic-list" || hostCheck === "status";
}

/**
 * Returns the plug of `target` on this device. Returns null if the device is not configured for the
 * target, or must be queried to find out. `pcmk_host_map` and `pcmk_host_list` decide whether the
 * device covers the target. A fixed plug parameter (such as `port=7`) overrides the plug in the
 * host map.
 */
export function plugFor(target: NodeName, device: FenceDevice): Plug | null {
  const { hostMap, hostList, hostCheck, hostArgument } = readDeviceOptions(device);
  const mapped = sameName(hostMap.keys(), target);
  const isFed = hostCheck === "none" || mapped !== null || sameName(hostList, target) !== null;
  const own = mapped === null ? undefined : hostMap.get(mapped);
  return hasDynamicHosts(device) || !isFed ? null : (hostArgument.fixedPlug ?? own ?? target);
}

/**
 * True if, when `list` fails, `status` may be used to check whether the device can fence a node, as
 * in Pacemaker.
 */
export function canFallBackToStatus(device: FenceDevice, target: NodeName): boolean {
  const { isCheckGiven, hostArgument } = readDeviceOptions(device);
  return !isCheckGiven && hostArgument.name !== null && isStatusOfTarget(device, target);
}

/** False if the device's `status` would give the same answer for another node's name. */
function isStatusOfTarget(device: FenceDevice, target: NodeName): boolean {
  const { name, fixedPlug } = readDeviceOptions(device).hostArgument;
  if (fixedPlug !== null) return sameName([fixedPlug], nameAt(device, target)) !== null;
  const { mayIgnorePlug, machineParameters } = describeDevice(device);
  const mayUseNodeName = !AGENT_TABLE.has(device.agent) || machineParameters.includes("nodename");
  return !mayIgnorePlug && (name !== null || mayUseNodeName);
}

/** True if `pcmk_host_list` or `pcmk_host_map` names the target. */
export function namesNode(device: FenceDevice, target: NodeName): boolean {
  const { hostMap, hostList } = readDeviceOptions(device);
  return sameName([...hostMap.keys(), ...hostList], target) !== null;
}

/** Returns the device's name for the node: its `pcmk_host_map` entry, or else the node name. */
export function nameAt(device: FenceDevice, target: NodeName): string {
  const { hostMap } = readDeviceOptions(device);
  const mapped = sameName(hostMap.keys(), target);
  return mapped === null ? target : hostMap.get(mapped)!;
}

/** Derives the plug of `target` from the device's answer to `list` or `status`. */
export function plugByAnswer(
  target: NodeName,
  device: FenceDevice,
  question: "list" | "status",
  answer: Extract<DeviceResult, { readonly kind: "done" }>,
): PlugLookup {
  const { fixedPlug } = readDeviceOptions(device).hostArgument;
  const name = nameAt(device, target);
  const isNamed = namesNode(device, target);
  if (question === "list") {
    const list = answer.list ?? answer.targets.map((plug) => ({ plug, alias: "" }));
    return lookUpPlug(list, { name, fixedPlug, isNamed });
  }
  const isOwn = isNamed || isStatusOfTarget(device, target);
  if (answer.powered === null || !isOwn) return { kind: "absent" };
  return { kind: "found", plug: fixedPlug ?? name };
}

/**
 * Finds `wanted` in `names`, ignoring case as Pacemaker does. Returns the spelling used in `names`,
 * or null.
 */
export function sameName(names: Iterable<string>, wanted: string): string | null {
  const all = [...names];
  const lower = wanted.toLowerCase();
  const isSame = (name: string): boolean => name.toLowerCase() === lower;
  return all.find((name) => name === wanted) ?? all.find(isSame) ?? null;
}
