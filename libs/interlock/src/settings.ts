/**
 * Reads options without evaluating their rules. Each function returns every value that the option
 * can have, and the caller takes the most permissive one: a false refusal is an outage.
 */
import {
  type ClusterOptionName,
  type ClusterValue,
  type MetaName,
  type MetaValue,
  NEWER_NAMES,
  type XmlElement,
  child,
  children,
  expandReferences,
  memoized,
  pathTo,
  readClusterOption,
  readMeta,
  readNvpairs,
  referenceResolver,
  setsByPrecedence,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";

const resolverOf = memoized(referenceResolver);

/** Returns a resource and its ancestors, outermost first. Empty if it is not configured. */
export function resourcePath(configuration: XmlElement, id: ResourceId): readonly XmlElement[] {
  return pathTo(child(configuration, "resources") ?? configuration, id) ?? [];
}

export function resolved(configuration: XmlElement, element: XmlElement): XmlElement {
  return expandReferences(element, resolverOf(configuration));
}

/** `names` are the spellings of one meta attribute of the resource, the preferred one first. */
export function possibleMeta<N extends MetaName>(
  configuration: XmlElement,
  id: ResourceId,
  ...names: readonly [N, ...MetaName[]]
): readonly MetaValue<N>[] {
  const owners = resourcePath(configuration, id)
    .toReversed()
    .map((one) => withTemplate(configuration, one));
  const sets = [...owners, ...children(configuration, "rsc_defaults")].flatMap((owner) =>
    setsOf(configuration, owner, "meta_attributes"),
  );
  return possibleTexts(sets, names).map((text) => readMeta(names[0], text));
}

/** True if `on-fail` may tell the scheduler to take a failed start or promotion for a success. */
export function mayIgnoreFailedGain(
  configuration: XmlElement,
  id: ResourceId,
  task: "start" | "promote",
): boolean {
  const onFailOf = ({ attributes, children: parts }: XmlElement): readonly string[] => [
    ...[attributes[attributes["name"] === "on-fail" ? "value" : "on-fail"] ?? []].flat(),
    ...parts.flatMap(onFailOf),
  ];
  const operations = resourcePath(configuration, id)
    .slice(-1)
    .flatMap((one) => children(withTemplate(configuration, one), "operations"))
    .flatMap((one) => resolved(configuration, one).children)
    .filter(({ attributes }) => attributes["name"]?.toLowerCase() === task)
    .filter(({ attributes }) => !/[1-9]/.test(attributes["interval"] ?? ""));
  // A template's operation may be replaced, so only a single one certainly overrides the defaults
  const [first, ...others] = operations;
  const isOverridden = others.length === 0 && first?.attributes["on-fail"] !== undefined;
  const defaults = isOverridden ? [] : children(configuration, "op_defaults");
  return [...operations, ...defaults.map((one) => resolved(configuration, one))]
    .flatMap(onFailOf)
    .some((text) => ["ignore", "nothing"].includes(text.toLowerCase()));
}

export function possibleProperty<N extends ClusterOptionName>(
  configuration: XmlElement,
  name: N,
): readonly ClusterValue<N>[] {
  const rank = ({ attributes }: XmlElement): number =>
    attributes["id"] === "cib-bootstrap-options" ? 0 : 1;
  const sets = children(configuration, "crm_config")
    .flatMap((owner) => setsOf(configuration, owner, "cluster_property_set"))
    .toSorted((a, b) => rank(a) - rank(b));
  const newer = NEWER_NAMES.filter(([older]) => older === name).map(([, one]) => one);
  return possibleTexts(sets, [...newer, name]).map((text) => readClusterOption(name, text));
}

function withTemplate(configuration: XmlElement, resource: XmlElement): XmlElement {
  const [template] = resourcePath(configuration, resource.attributes["template"] ?? "");
  return { ...resource, children: [...(template?.children ?? []), ...resource.children] };
}

function setsOf(configuration: XmlElement, owner: XmlElement, name: string): readonly XmlElement[] {
  const sets = children(owner, name).map((set) => resolved(configuration, set));
  return setsByPrecedence({ ...owner, children: sets }, name);
}

/** Null stands for the default. */
function possibleTexts(
  sets: readonly XmlElement[],
  names: readonly string[],
): readonly (string | null)[] {
  const given = names.flatMap((name) =>
    sets.flatMap((set) => {
      const text = readNvpairs(set).get(name);
      return text === undefined ? [] : [{ text, isCertain: child(set, "rule") === null }];
    }),
  );
  const texts = given.map(({ text }) => (text.toLowerCase() === "#default" ? null : text));
  const last = given.findIndex(({ isCertain }) => isCertain);
  // `#default` cancels the values before it
  return last < 0 || texts.includes(null) ? [...texts, null] : texts.slice(0, last + 1);
}
