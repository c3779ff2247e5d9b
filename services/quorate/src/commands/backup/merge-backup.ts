/** Builds the CIB to restore: the running CIB with a backup's configuration section. Pure. */
import {
  type XmlElement,
  attribute,
  configurationOf,
  configuredNodes,
  makeElement,
  withAttributes,
  withSection,
} from "@quorate/cib";

export interface Restored {
  readonly root: XmlElement;
  /**
   * The nodes that are in the backup but not in the cluster. The settings of these nodes are not
   * restored.
   */
  readonly unknownNodes: readonly string[];
}

/**
 * Returns the `running` CIB with the configuration of the `saved` CIB. `members` lists the
 * cluster's nodes, including nodes that are not in the running CIB yet.
 */
export function restored(
  running: XmlElement,
  saved: XmlElement,
  members: readonly string[],
): Restored {
  const configuration = configurationOf(saved);
  const here = configuredNodes(running);
  const there = configuredNodes(saved);
  const known = new Set([...here.map(nameOf), ...members]);
  const kept = here.map((node) => {
    const old = there.find((one) => nameOf(one) === nameOf(node));
    // Keep the node's current id, because the status section refers to that id
    return old === undefined ? node : withAttributes(old, { id: attribute(node, "id") ?? "" });
  });
  const missing = there.filter(
    (node) => known.has(nameOf(node)) && !here.some((one) => nameOf(one) === nameOf(node)),
  );
  const nodes = makeElement("nodes", {}, [...kept, ...missing]);
  const unknownNodes = there.map(nameOf).filter((name) => !known.has(name));
  return { root: withSection(running, withSection(configuration, nodes)), unknownNodes };
}

function nameOf(node: XmlElement): string {
  return attribute(node, "uname") ?? attribute(node, "id") ?? "";
}
