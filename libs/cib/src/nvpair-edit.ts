/**
 * Builds the XML for a `modify` operation that sets one attribute of a node or resource. An
 * existing nvpair is updated in place, whatever its id.
 */
import { rankedSets } from "./nvpair.ts";
import { agentPairId } from "./agent-pairs.ts";
import type { XmlElement } from "./types.ts";
import { attribute, child, children, findById, makeElement } from "./xml/element.ts";
import { serializeXml } from "./xml/serialize-xml.ts";

export interface PairSetting {
  readonly kind: "cluster_property_set" | "instance_attributes" | "meta_attributes" | "utilization";
  readonly name: string;
  readonly value: string;
  /** The id to use if the node or resource has no attribute set yet and one must be created. */
  readonly newSetId: string;
  readonly isByAgent?: boolean;
}

interface NodeSetting {
  readonly node: string;
  readonly name: string;
  readonly value: string;
  readonly isByAgent?: boolean;
}

/**
 * Returns the `<node>` element that sets the attribute, for the `nodes` section, or null if the
 * node does not exist.
 */
export function nodeAttributeXml(root: XmlElement, setting: NodeSetting): string | null {
  const node = configuredNode(root, setting.node);
  const id = node === null ? null : attribute(node, "id");
  if (node === null || id === null) return null;
  const pair = { ...setting, kind: "instance_attributes", newSetId: `nodes-${id}` } as const;
  return serializeXml(makeElement("node", { id, uname: setting.node }, [pairIn(root, node, pair)]));
}

/**
 * Returns the nvpairs that define a permanent node attribute. The first nvpair in the list takes
 * effect.
 */
export function nodeAttributePairs(
  root: XmlElement,
  { node, name }: { readonly node: string; readonly name: string },
): readonly XmlElement[] {
  const configured = configuredNode(root, node);
  return plainSets(configured, "instance_attributes")
    .flatMap((set) => children(set, "nvpair"))
    .filter((pair) => attribute(pair, "name") === name);
}

export function configuredNodes(root: XmlElement): readonly XmlElement[] {
  const nodes = child(child(root, "configuration") ?? root, "nodes");
  return nodes === null ? [] : children(nodes, "node");
}

export function configuredNode(root: XmlElement, name: string): XmlElement | null {
  const all = configuredNodes(root);
  return all.find((one) => (attribute(one, "uname") ?? attribute(one, "id")) === name) ?? null;
}

/**
 * Returns an attribute set that contains only the nvpair to be written, reusing the ids of the
 * existing set and nvpair. Sets with rules, and references to other sets, are never reused.
 */
export function pairIn(
  root: XmlElement,
  owner: XmlElement,
  { kind, name, value, newSetId, isByAgent = false }: PairSetting,
): XmlElement {
  const sets = plainSets(owner, kind);
  for (const set of sets) {
    const pair = children(set, "nvpair").find(
      (old) => attribute(old, "name") === name && attribute(old, "id") !== null,
    );
    if (pair === undefined) continue;
    const id = attribute(pair, "id") ?? "";
    return setWith(kind, attribute(set, "id") ?? "", { id, name, value });
  }
  const known = sets[0] === undefined ? null : attribute(sets[0], "id");
  const setId = known ?? freeId(root, newSetId);
  // As in Pacemaker, `#health` gets the id `nodes-1-.health`
  const wanted = `${setId}-${name.replaceAll(/[^\p{L}\p{N}_.-]/gu, ".")}`;
  const id = freeId(root, isByAgent ? agentPairId(wanted) : wanted);
  return setWith(kind, setId, { id, name, value });
}

/** In order of precedence. */
function plainSets(owner: XmlElement | null, kind: PairSetting["kind"]): readonly XmlElement[] {
  if (owner === null) return [];
  return rankedSets(owner.children, kind).filter(
    (set) => attribute(set, "id") !== null && child(set, "rule") === null,
  );
}

function setWith(
  kind: string,
  setId: string,
  pair: { readonly id: string; readonly name: string; readonly value: string },
): XmlElement {
  return makeElement(kind, { id: setId }, [makeElement("nvpair", pair)]);
}

export function freeId(root: XmlElement, wanted: string): string {
  let id = wanted;
  for (let number = 1; findById(root, id) !== null; number += 1) id = `${wanted}-${number}`;
  return id;
}
