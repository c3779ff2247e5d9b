/** The running document with the configuration of a backup. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  makeElement,
  withAttributes,
  withSection,
} from "@quorate/cib";

export interface Restored {
  readonly root: XmlElement;
  /** Nodes of the backup that the cluster does not have: their settings are left out. */
  readonly strangers: readonly string[];
}

/** `members`: nodes of the cluster that its CIB may not have yet. */
export function restored(
  running: XmlElement,
  saved: XmlElement,
  members: readonly string[],
): Restored {
  const configuration = child(saved, "configuration") ?? makeElement("configuration");
  const here = nodesOf(running);
  const there = nodesOf(saved);
  const known = new Set([...here.map(nameOf), ...members]);
  const kept = here.map((node) => {
    const old = there.find((one) => nameOf(one) === nameOf(node));
    // Its state goes by the id that it has now
    return old === undefined ? node : withAttributes(old, { id: attribute(node, "id") ?? "" });
  });
  const missing = there.filter(
    (node) => known.has(nameOf(node)) && !here.some((one) => nameOf(one) === nameOf(node)),
  );
  const nodes = makeElement("nodes", {}, [...kept, ...missing]);
  const strangers = there.map(nameOf).filter((name) => !known.has(name));
  return { root: withSection(running, withSection(configuration, nodes)), strangers };
}

function nodesOf(root: XmlElement): readonly XmlElement[] {
  const configuration = child(root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  return nodes === null ? [] : children(nodes, "node");
}

function nameOf(node: XmlElement): string {
  return attribute(node, "uname") ?? attribute(node, "id") ?? "";
}
