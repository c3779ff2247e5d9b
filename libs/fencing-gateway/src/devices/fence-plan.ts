/**
 * Builds the plan for fencing a node from the CIB's `fencing-topology`: which devices to use, in
 * which order, and which must succeed together (as for a node with two power supplies). Source:
 * Pacemaker Explained, "Fencing Topology".
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  compilePattern,
  readNvpairs,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";
import { devicesFor, hasDynamicHosts } from "./devices-for-node.ts";

/**
 * One level of the fencing topology: a list of fence requests that must all succeed. Each request
 * is a list of alternative devices, and succeeds if any one of those devices succeeds.
 */
export type FenceLevel = readonly (readonly FenceDevice[])[];

/**
 * Returns the levels to try, in order; empty if the target cannot be fenced. `devices` are the
 * usable devices in CIB order.
 */
export function fencePlan({
  cib,
  target,
  devices,
}: {
  cib: Cib;
  target: NodeName;
  devices: readonly FenceDevice[];
}): readonly FenceLevel[] {
  const levels = configuredLevels(cib, target);
  if (levels === null) {
    const candidates = candidateDevices(devices, target);
    return candidates.length === 0 ? [] : [[candidates]];
  }
  return levels.flatMap((ids) => {
    const level = ids.map((id) => devices.filter((device) => device.id === id));
    // Skip the whole level if any of its devices is unusable: the target could keep running on the
    // power supply that the unusable device controls.
    return level.length > 0 && level.every((part) => part.length > 0) ? [level] : [];
  });
}

/**
 * Returns the devices configured for the target. If there are none, returns the devices that must
 * be queried to learn which nodes they can fence.
 */
function candidateDevices(
  devices: readonly FenceDevice[],
  target: NodeName,
): readonly FenceDevice[] {
  const known = devicesFor(target, devices).map(({ device }) => device);
  return known.length > 0 ? known : devices.filter((device) => hasDynamicHosts(device));
}

/**
 * Returns the device ids of each topology level for the target, sorted by level index, or null if
 * the topology has no entry for the target. Levels that match by node name take precedence over
 * those that match by pattern, which take precedence over those that match by attribute.
 */
function configuredLevels(cib: Cib, target: NodeName): readonly (readonly string[])[] | null {
  const configuration = child(cib.root, "configuration");
  const topology = configuration === null ? null : child(configuration, "fencing-topology");
  const all = topology === null ? [] : children(topology, "fencing-level");
  const first =
    all.find((level) => attribute(level, "target") === target) ??
    all.find((level) => matchesPattern(level, target)) ??
    all.find((level) => matchesAttribute(level, cib, target));
  if (first === undefined) return null;
  const byIndex = new Map<number, string[]>();
  for (const level of all.filter((other) => targetKey(other) === targetKey(first))) {
    const index = Number(attribute(level, "index"));
    const ids = (attribute(level, "devices") ?? "")
      .split(",")
      .map((id) => id.trim())
      .filter((id) => id !== "");
    byIndex.set(index, [...new Set([...(byIndex.get(index) ?? []), ...ids])]);
  }
  return [...byIndex].sort(([a], [b]) => a - b).map(([, ids]) => ids);
}

function targetKey(level: XmlElement): string {
  return JSON.stringify(
    ["target", "target-pattern", "target-attribute", "target-value"].map(
      (name) => attribute(level, name) ?? null,
    ),
  );
}

function matchesPattern(level: XmlElement, target: NodeName): boolean {
  const pattern = attribute(level, "target-pattern");
  // An invalid pattern matches no node.
  return pattern !== null && compilePattern(pattern, { ignoreCase: true })?.match(target) != null;
}

function matchesAttribute(level: XmlElement, cib: Cib, target: NodeName): boolean {
  const name = attribute(level, "target-attribute");
  const configuration = child(cib.root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  const node = (nodes === null ? [] : children(nodes, "node")).find(
    (one) => attribute(one, "uname") === target,
  );
  if (name === null || node === undefined) return false;
  return children(node, "instance_attributes").some(
    (set) => readNvpairs(set).get(name) === attribute(level, "target-value"),
  );
}
