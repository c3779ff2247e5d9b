/** Warns of the node names in a new or changed fence device that lead nowhere. */
import {
  type DocumentPair,
  attribute,
  changedResources,
  configuredNodes,
  similarName,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { allFenceDevices, readDeviceOptions, sameName } from "@quorate/fencing-gateway";

export function fenceDeviceWarnings({ before, after }: DocumentPair): readonly Issue[] {
  const changed = new Map(
    changedResources(before, after).map((one) => [attribute(one, "id"), one]),
  );
  const devices =
    changed.size === 0 ? [] : allFenceDevices(after).filter(({ id }) => changed.has(id));
  if (devices.length === 0) return [];
  const nodes = configuredNodes(after).flatMap((node) => attribute(node, "uname") ?? []);
  const issues: Issue[] = [];
  for (const device of devices) {
    const { hostMap, hostList } = readDeviceOptions(device);
    const named = [...new Set([...hostMap.keys(), ...hostList])];
    const unknown = named.filter((name) => sameName(nodes, name) === null);
    // A device that names no node at all has a warning of its own
    const texts = unknown.length === named.length ? [] : unknown.map((one) => nodeText(one, nodes));
    const { place } = changed.get(device.id)!;
    for (const text of texts)
      issues.push({ severity: "warning", path: "", place, message: `${device.id}: ${text}` });
  }
  return issues;
}

function nodeText(name: string, nodes: readonly string[]): string {
  const similar = similarName(name, new Set(nodes));
  return `the cluster has no node ${name}${similar === null ? "" : `; did you mean ${similar}?`}`;
}
