/**
 * The cluster properties that must not go missing by accident. A replacement of the configuration
 * keeps them, and the cluster supplies those for which it knows a value.
 */
import { freeId } from "../nvpair-edit.ts";
import { clusterOption } from "../nvpair.ts";
import type { CibOperation, XmlElement } from "../types.ts";
import {
  attribute,
  child,
  children,
  makeElement,
  withChildren,
  withSection,
} from "../xml/element.ts";
import { BOOTSTRAP_SET } from "./add-property.ts";
import { NEWER_NAMES } from "./option-table.ts";

/** To reset one of these by accident could get a node fenced, or give away rights. */
export const PROTECTED_PROPERTIES: readonly string[] = [
  "pause-tolerance",
  "two-node",
  "stonith-watchdog-timeout",
  "enable-acl",
];

/** The values that a cluster gives itself if these properties are unset. */
export type OwnProperties = Readonly<Record<"cluster-name" | "pause-tolerance", string>>;

export interface KeptProperties {
  /** The same object as the replacement, if that lacks nothing. */
  readonly root: XmlElement;
  /** They quote no value of the cluster, which the user may have no right to read. */
  readonly warnings: readonly string[];
}

const CLUSTER_NAME = "cluster-name";
const SET = "cluster_property_set";

/**
 * Returns the CIB `wanted`, which replaces `live`, with the protected properties and the
 * `cluster-name` that it lacks. Default values are kept too: the cluster would replace an unset
 * `pause-tolerance`, but not one of 0.
 */
export function keepProperties(live: XmlElement, wanted: XmlElement): KeptProperties {
  const lacking = [...PROTECTED_PROPERTIES, CLUSTER_NAME]
    .filter((name) => !hasProperty(wanted, name))
    .flatMap(namesOf);
  const kept = plainSets(live).flatMap((set) =>
    set.children.flatMap((pair, at) => {
      const { id = "", name = "", value } = pair.attributes;
      const isInEffect = lacking.includes(name) && value === clusterOption({ root: live }, name);
      return isInEffect ? { id, name, value, at, setId: attribute(set, "id") ?? "" } : [];
    }),
  );
  const names = new Set(kept.map(({ name }) => name).filter((name) => name !== CLUSTER_NAME));
  return {
    root: kept.reduce(withPair, wanted),
    warnings: [...keptWarnings([...names]), ...renameWarnings(live, wanted)],
  };
}

export function mayReplaceProperties({ kind, section }: CibOperation): boolean {
  return kind === "replace" && ["all", "configuration", "crm_config"].includes(section);
}

/** Returns the CIB with those of the properties that it does not set, or else the same object. */
export function withOwnProperties(root: XmlElement, own: OwnProperties): XmlElement {
  return Object.entries(own)
    .filter(([name]) => !hasProperty(root, name))
    .map(([name, value]) => ({ name, value, setId: BOOTSTRAP_SET }))
    .reduce(withPair, root);
}

function keptWarnings(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const [which, name] = names.length === 1 ? ["it", names[0]] : ["one", "NAME"];
  return [
    `kept ${names.join(", ")}, which the new configuration lacks. ` +
      `To remove ${which}: quorate property set ${name}=`,
  ];
}

/** Another name is accepted, because the rules and agents of an imported CIB may depend on it. */
function renameWarnings(live: XmlElement, wanted: XmlElement): readonly string[] {
  const [old, name] = [live, wanted].map((root) => clusterOption({ root }, CLUSTER_NAME));
  if (old === null || name === null || old === name) return [];
  return [
    `this changes ${CLUSTER_NAME}, which agents and rules read, to ${name}. ` +
      `For this cluster's own name: quorate property set ${CLUSTER_NAME}=`,
  ];
}

function namesOf(name: string): readonly string[] {
  return [name, ...NEWER_NAMES.flatMap(([older, newer]) => (older === name ? newer : []))];
}

function hasProperty(root: XmlElement, name: string): boolean {
  const names = namesOf(name);
  return plainSets(root).some((set) =>
    children(set, "nvpair").some(
      ({ attributes: { name = "", value } }) => names.includes(name) && value !== undefined,
    ),
  );
}

/** The daemons ignore a set with a rule. */
function plainSets(root: XmlElement): readonly XmlElement[] {
  return children(sectionOf(root), SET).filter(
    (set) => attribute(set, "id-ref") === null && child(set, "rule") === null,
  );
}

function sectionOf(root: XmlElement): XmlElement {
  return child(child(root, "configuration")!, "crm_config") ?? makeElement("crm_config");
}

interface Addition {
  readonly name: string;
  readonly value: string;
  /** The preferred set, id and position. With them, a kept property shows in no comparison. */
  readonly setId: string;
  readonly id?: string;
  readonly at?: number;
}

function withPair(root: XmlElement, { name, value, setId, id, at }: Addition): XmlElement {
  const [section, sets] = [sectionOf(root), plainSets(root)];
  const old = sets.find((one) => attribute(one, "id") === setId) ?? sets[0];
  const set = old ?? makeElement(SET, { id: freeId(root, setId) });
  const pairId = freeId(root, id ?? `${attribute(set, "id")}-${name}`);
  const pair = makeElement("nvpair", { id: pairId, name, value });
  const changed = withChildren(set, set.children.toSpliced(at ?? Infinity, 0, pair));
  const all =
    old === undefined
      ? [...section.children, changed]
      : section.children.map((one) => (one === old ? changed : one));
  return withSection(root, withSection(child(root, "configuration")!, withChildren(section, all)));
}
