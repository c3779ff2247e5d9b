/**
 * Determines which devices can fence a node, and with which plug. The DC (to choose devices) and
 * the gateway (to drive them) share this logic.
 */
import type { NodeName } from "@quorate/core";
import { readDeviceOptions } from "./device-options.ts";
import type { DeviceResult } from "../gateway/device-adapter-interface.ts";
import type { Plug } from "./host-map.ts";
import type { FenceDevice } from "../types.ts";

export interface DeviceTarget {
  readonly device: FenceDevice;
  readonly plug: Plug;
}

/**
 * Returns the devices that are statically configured for `target`, in the given order. Devices with
 * a dynamic host check are excluded (see `hasDynamicHosts`).
 */
export function devicesFor(
  target: NodeName,
  devices: readonly FenceDevice[],
): readonly DeviceTarget[] {
  return devices.flatMap((device) => {
    const plug = plugFor(target, device);
    return plug === null ? [] : [{ device, plug }];
  });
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
 * in Pacemaker. False if the agent is not passed the target's plug, because `status` would then
 * give the same answer for every node.
 */
export function canFallBackToStatus(device: FenceDevice): boolean {
  const { isCheckGiven, hostArgument } = readDeviceOptions(device);
  return !isCheckGiven && hostArgument.name !== null && hostArgument.fixedPlug === null;
}

/** Returns the device's name for the node: its `pcmk_host_map` entry, or else the node name. */
export function nameAt(device: FenceDevice, target: NodeName): string {
  const { hostMap } = readDeviceOptions(device);
  const mapped = sameName(hostMap.keys(), target);
  return mapped === null ? target : hostMap.get(mapped)!;
}

/**
 * Derives the plug of `target` from the device's answer to `list` or `status`. Returns null if the
 * device does not know the node.
 */
export function plugByAnswer(
  target: NodeName,
  device: FenceDevice,
  { question, answer }: { readonly question: "list" | "status"; readonly answer: DeviceResult },
): Plug | null {
  if (answer.kind !== "done") return null;
  const { hostArgument } = readDeviceOptions(device);
  const name = nameAt(device, target);
  const plug = hostArgument.fixedPlug;
  if (question === "status") return answer.powered === null ? null : (plug ?? name);
  const { plugs = {}, targets } = answer;
  const alias = sameName(Object.keys(plugs), name);
  const named = alias === null ? sameName(targets, name) : plugs[alias]!;
  return named === null ? null : (plug ?? named);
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
