/**
 * Reads and changes the CIB's name/value pairs: node attributes, cluster options and defaults.
 * Pure.
 */
import {
  type PairSetting,
  type XmlElement,
  attribute,
  child,
  children,
  configuredNode,
  findById,
  makeElement,
  pairIn,
  rankedSets,
  serializeXml,
  withChildren,
} from "@quorate/cib";
import type { CibOperation, CibSection } from "@quorate/wire";

export interface StoredPair {
  readonly id: string;
  readonly name: string;
  readonly value: string;
}

/** The location of attribute sets: their parent element and their element type. */
export interface PairLocation {
  readonly section: CibSection;
  readonly owner: XmlElement;
  readonly kind: PairSetting["kind"];
  /** The id to use if a new set must be created. */
  readonly newSetId: string;
}

/**
 * Narrows the location `place` to the single nvpair set with the id `setId`. The set need not exist
 * yet. Returns null if the set has a rule, or if some other element already has that id.
 */
export function inSet(root: XmlElement, place: PairLocation, setId: string): PairLocation | null {
  const { owner, kind } = place;
  const set = children(owner, kind).find((one) => attribute(one, "id") === setId);
  const isUsable = set === undefined ? findById(root, setId) === null : child(set, "rule") === null;
  if (!isUsable) return null;
  const sets = set === undefined ? [] : [set];
  return { ...place, owner: withChildren(owner, sets), newSetId: setId };
}

/** Returns the pairs of all unconditional sets, those that take effect first. */
export function pairsIn({ owner, kind }: PairLocation): readonly StoredPair[] {
  return rankedSets(owner.children, kind)
    .filter((set) => child(set, "rule") === null)
    .flatMap((set) => children(set, "nvpair"))
    .map((pair) => ({
      id: attribute(pair, "id") ?? "",
      name: attribute(pair, "name") ?? "",
      value: attribute(pair, "value") ?? "",
    }));
}

export function pairChange(
  root: XmlElement,
  place: PairLocation,
  setting: Pick<PairSetting, "name" | "value" | "isByAgent">,
): CibOperation {
  const { owner, kind, newSetId, section } = place;
  const set = pairIn(root, owner, { ...setting, kind, newSetId });
  const ownId = attribute(owner, "id");
  const xml = makeElement(owner.name, ownId === null ? {} : { id: ownId }, [set]);
  return { kind: "modify", section, xml: serializeXml(xml), allowCreate: true };
}

export function removalOf(section: CibSection, ids: readonly string[]): CibOperation {
  const pairs = ids.map((id) => makeElement("nvpair", { id }));
  return { kind: "delete", section, xml: serializeXml(makeElement(section, {}, pairs)) };
}

/** Returns the location of a node's attributes, or null if the CIB has no such node. */
export function nodePlace(
  root: XmlElement,
  node: string,
  kind: "instance_attributes" | "utilization" = "instance_attributes",
): PairLocation | null {
  const owner = configuredNode(root, node);
  if (owner === null) return null;
  const id = `nodes-${attribute(owner, "id") ?? ""}`;
  const newSetId = kind === "utilization" ? `${id}-utilization` : id;
  return { section: "nodes", owner, kind, newSetId };
}

export function optionPlace(root: XmlElement): PairLocation {
  const config = child(child(root, "configuration") ?? root, "crm_config");
  return {
    section: "crm_config",
    owner: config ?? makeElement("crm_config"),
    kind: "cluster_property_set",
    newSetId: "cib-bootstrap-options",
  };
}

export function defaultsPlace(
  root: XmlElement,
  section: "op_defaults" | "rsc_defaults",
): PairLocation {
  const owner = child(child(root, "configuration") ?? root, section) ?? makeElement(section);
  return { section, owner, kind: "meta_attributes", newSetId: `${section}-meta_attributes` };
}

/** Returns a node's transient attributes, which last until the node restarts. */
export function transientPairs(root: XmlElement, node: string): readonly StoredPair[] {
  const states = children(child(root, "status") ?? root, "node_state");
  const state = states.find((one) => attribute(one, "uname") === node);
  const owner = state === undefined ? null : child(state, "transient_attributes");
  if (owner === null) return [];
  return pairsIn({ section: "status", owner, kind: "instance_attributes", newSetId: "" });
}
