/** Reads the CIB's `fencing-topology`. Source: Pacemaker Explained, "Fencing Topology". */
import {
  type XmlElement,
  attribute,
  child,
  children,
  compilePattern,
  readNvpairs,
} from "@quorate/cib";
import { type NodeName, isSameNode } from "@quorate/core";

/**
 * Returns the device ids of each topology level for the target, sorted by level index, or null if
 * the topology has no entry for the target. Levels that match by node name take precedence over
 * those that match by pattern, which take precedence over those that match by attribute.
 */
export function configuredLevels(
  root: XmlElement,
  target: NodeName,
): readonly (readonly string[])[] | null {
  const configuration = child(root, "configuration");
  const topology = configuration === null ? null : child(configuration, "fencing-topology");
  const all = topology === null ? [] : children(topology, "fencing-level");
  const first =
    all.find((level) => attribute(level, "target") === target) ??
    all.find((level) => isSameNode(attribute(level, "target") ?? "", target)) ??
    all.find((level) => matchesPattern(level, target)) ??
    all.find((level) => matchesAttribute(level, root, target));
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

function matchesAttribute(level: XmlElement, root: XmlElement, target: NodeName): boolean {
  const name = attribute(level, "target-attribute");
  const configuration = child(root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  const node = (nodes === null ? [] : children(nodes, "node")).find(
    (one) => attribute(one, "uname") === target,
  );
  if (name === null || node === undefined) return false;
  return children(node, "instance_attributes").some(
    (set) => readNvpairs(set).get(name) === attribute(level, "target-value"),
  );
}
