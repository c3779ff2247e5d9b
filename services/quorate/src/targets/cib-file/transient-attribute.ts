/**
 * Sets a transient node attribute (cleared when the node restarts) in the status section of a CIB
 * file. Pure.
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  configuredNode,
  makeElement,
  serializeXml,
  withAttributes,
  withChild,
  withChildren,
  withSection,
} from "@quorate/cib";

export interface TransientSetting {
  readonly node: string;
  readonly name: string;
  /** The new value, or null to delete the attribute. */
  readonly value: string | null;
}

/** Returns the updated status section, or null if the CIB has no such node. */
export function transientAttributeXml(
  root: XmlElement,
  { node, name, value }: TransientSetting,
): string | null {
  const found = configuredNode(root, node);
  const id = found === null ? null : attribute(found, "id");
  if (id === null) return null;
  const status = child(root, "status") ?? makeElement("status");
  const state =
    children(status, "node_state").find((one) => attribute(one, "id") === id) ??
    makeElement("node_state", { id, uname: node });
  const transient =
    child(state, "transient_attributes") ?? makeElement("transient_attributes", { id });
  const set =
    child(transient, "instance_attributes") ??
    makeElement("instance_attributes", { id: `status-${id}` });
  const pairs = changed(set.children, { id: `status-${id}-${name}`, name, value });
  const attributes = withSection(transient, withChildren(set, pairs));
  return serializeXml(withChild(status, withSection(state, attributes)));
}

interface Pair {
  readonly id: string;
  readonly name: string;
  readonly value: string | null;
}

/** Sets or deletes the nvpair. An existing nvpair keeps its position and id. */
function changed(pairs: readonly XmlElement[], { id, name, value }: Pair): readonly XmlElement[] {
  const isMeant = (pair: XmlElement): boolean => attribute(pair, "name") === name;
  if (value === null) return pairs.filter((pair) => !isMeant(pair));
  if (!pairs.some(isMeant)) return [...pairs, makeElement("nvpair", { id, name, value })];
  return pairs.map((pair) => (isMeant(pair) ? withAttributes(pair, { value }) : pair));
}
