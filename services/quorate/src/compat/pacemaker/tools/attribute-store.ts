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

/** Returns the pairs of all unconditional sets. Sets with a rule are skipped. */
export function pairsIn({ owner, kind }: PairLocation): readonly StoredPair[] {
  return children(owner, kind)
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
  { name, value }: { readonly name: string; readonly value: string },
): CibOperation {
  const { owner, kind, newSetId, section } = place;
  const set = pairIn(root, owner, { kind, name, value, newSetId });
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

/**
 * Returns the location of the cluster options. The set cib-bootstrap-options is listed first,
 * because it takes precedence over other sets.
 */
export function optionPlace(root: XmlElement): PairLocation {
  const config = child(child(root, "configuration") ?? root, "crm_config");
  const owner = config ?? makeElement("crm_config");
  const first = owner.children.filter((set) => attribute(set, "id") === BOOTSTRAP);
  return {
    section: "crm_config",
    owner: first.length === 0 ? owner : withChildren(owner, [...first, ...others(owner)]),
    kind: "cluster_property_set",
    newSetId: BOOTSTRAP,
  };
}

const BOOTSTRAP = "cib-bootstrap-options";

function others(owner: XmlElement): readonly XmlElement[] {
  return owner.children.filter((set) => attribute(set, "id") !== BOOTSTRAP);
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
