/**
 * Builds the plan for fencing a node: which devices to use, in which order, and which must succeed
 * together (as for a node with two power supplies).
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { clusterNodes, nameOfNode } from "./cluster-nodes.ts";
import { describeDevice, isSwitch } from "./device-description.ts";
import { hasDynamicHosts, mayFence } from "./devices-for-node.ts";
import { configuredLevels } from "./fencing-topology.ts";

/**
 * One level of the fencing topology: a list of fence requests that must all succeed. Each request
 * is a list of alternative devices, and succeeds if any one of those devices succeeds.
 */
export type FenceLevel = readonly (readonly FenceDevice[])[];

export interface PlanQuery {
  readonly cib: Cib;
  readonly target: NodeName;
  /** The enabled devices, in CIB order. */
  readonly devices: readonly FenceDevice[];
  /** The nodes that could run the devices. Default: all nodes of the CIB. */
  readonly gateways?: readonly NodeName[] | undefined;
}

/** Returns the levels to try, in order; empty if the target cannot be fenced. */
export function fencePlan({ cib, target, devices, gateways }: PlanQuery): readonly FenceLevel[] {
  const others = (gateways ?? clusterNodes(cib.root).map(nameOfNode)).filter(
    (node) => node !== target,
  );
  const usable = devices.filter(
    (device) =>
      mayFence(device, target) && (others.length === 0 || gatewaysFor([device], others).length > 0),
  );
  const levels = configuredLevels(cib.root, target);
  if (levels === null) return alternatives(usable.filter(countsAsFencing), others);
  return levels.flatMap((ids) => {
    const level = ids.map((id) => usable.filter((device) => device.id === id));
    // Skip the whole level if any of its devices is unusable: the target could keep running on the
    // power supply that the unusable device controls.
    const isComplete = level.every((part) => part.length > 0);
    return isComplete && level.flat().some(countsAsFencing) ? [level] : [];
  });
}

/** Returns the members of `nodes` that no constraint bans from any of the devices. */
export function gatewaysFor(
  devices: readonly FenceDevice[],
  nodes: readonly NodeName[],
): readonly NodeName[] {
  const banned = new Set(devices.flatMap(({ context }) => context?.bannedFrom ?? []));
  return nodes.filter((node) => !banned.has(node));
}

/**
 * Returns the plan without the devices that only observe or test. The remaining levels are those
 * that can fence a node that is still running.
 */
export function switchingLevels(plan: readonly FenceLevel[]): readonly FenceLevel[] {
  return narrowLevels(plan, isSwitch);
}

/** Keeps the wanted devices, and drops the requests and levels that are left without any. */
export function narrowLevels(
  plan: readonly FenceLevel[],
  isWanted: (device: FenceDevice) => boolean,
): readonly FenceLevel[] {
  return plan
    .map((level) => level.map((part) => part.filter(isWanted)).filter((part) => part.length > 0))
    .filter((level) => level.length > 0);
}

function countsAsFencing(device: FenceDevice): boolean {
  return describeDevice(device).effect !== "tests-condition";
}

/**
 * Returns the plan of a node without a topology: any one device is enough. Devices that name the
 * node come before those that must be asked. One gateway serves a whole request, so devices that
 * different nodes may run form different levels.
 */
function alternatives(
  devices: readonly FenceDevice[],
  gateways: readonly NodeName[],
): readonly FenceLevel[] {
  const ordered = devices.toSorted(
    (a, b) => Number(hasDynamicHosts(a)) - Number(hasDynamicHosts(b)),
  );
  const keyOf = (device: FenceDevice): string => gatewaysFor([device], gateways).join(" ");
  return [...new Set(ordered.map(keyOf))].map((key) => [
    ordered.filter((device) => keyOf(device) === key),
  ]);
}
