/**
 * Which devices can switch a node, and by which plug. Used by the DC to choose and by the gateway
 * to act: one rule for both.
 */
import type { NodeName } from "@quorate/core";
import { readDeviceOptions } from "./device-options.ts";
import type { DeviceResult } from "../gateway/device-run.ts";
import type { Plug } from "./host-map.ts";
import type { FenceDevice } from "../types.ts";

export interface DeviceTarget {
  readonly device: FenceDevice;
  readonly plug: Plug;
}

/**
 * The devices that certainly switch `target`, in the order given: those that must be asked first
 * are not among them (`isAsked`).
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
 * Whether the device itself says which nodes it feeds. One that feeds a single machine and takes no
 * plug would else switch off that machine whichever was meant, and confirm it.
 */
export function isAsked(device: FenceDevice): boolean {
  const { hostCheck } = readDeviceOptions(device);
  return hostCheck === "dynamic-list" || hostCheck === "status";
}

/**
 * The plug of `target` at one device; null when the device does not feed it, or must be asked.
 * Map and list say which nodes it feeds; a plug that the configuration fixes is what it switches.
 */
export function plugFor(target: NodeName, device: FenceDevice): Plug | null {
  const { hostMap, hostList, hostCheck, hostArgument } = readDeviceOptions(device);
  const mapped = sameName(hostMap.keys(), target);
  const isFed = hostCheck === "none" || mapped !== null || sameName(hostList, target) !== null;
  const own = mapped === null ? undefined : hostMap.get(mapped);
  return isAsked(device) || !isFed ? null : (hostArgument.fixedPlug ?? own ?? target);
}

/**
 * Whether a device that has no list may be asked for the status of the node, as Pacemaker does. Not
 * one that is told no plug: it answers the same for every node.
 */
export function hasStatusForList(device: FenceDevice): boolean {
  const { isCheckGiven, hostArgument } = readDeviceOptions(device);
  return !isCheckGiven && hostArgument.name !== null && hostArgument.fixedPlug === null;
}

/** What the device calls the node, if it knows it. */
export function nameAt(device: FenceDevice, target: NodeName): string {
  const { hostMap } = readDeviceOptions(device);
  const mapped = sameName(hostMap.keys(), target);
  return mapped === null ? target : hostMap.get(mapped)!;
}

/**
 * The plug of `target` by what the device answered to that question; null when it does not know the
 * node.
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
 * The name as it is written there; letter case does not matter, as in Pacemaker. Null: it is not
 * among them.
 */
export function sameName(names: Iterable<string>, wanted: string): string | null {
  const all = [...names];
  const lower = wanted.toLowerCase();
  const isSame = (name: string): boolean => name.toLowerCase() === lower;
  return all.find((name) => name === wanted) ?? all.find(isSame) ?? null;
}
