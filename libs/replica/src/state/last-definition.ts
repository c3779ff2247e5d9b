/**
 * Copies a resource's definition so that it needs no other part of the configuration: the copy
 * contains its template, the targets of its references, and all that it inherits.
 */
import {
  type XmlElement,
  child,
  children,
  expandReferences,
  makeElement,
  memoized,
  parseScore,
  referenceResolver,
  withAttribute,
  withChildren,
} from "@quorate/cib";

const STOP_TASKS = ["stop", "demote", "notify"] as const;

/** The returned function takes a primitive or clone, and then its ancestors from the inside out. */
export function definitionCopier(
  configuration: XmlElement,
): (resource: XmlElement, ancestors: readonly XmlElement[]) => XmlElement {
  const resolve = referenceResolver(configuration);
  const expanded = memoized((element) => expandReferences(element, resolve));
  const section = (name: string): XmlElement => child(configuration, name) ?? makeElement(name);
  const templates = children(section("resources"), "template");
  const operationDefaults = byPrecedence(expanded(section("op_defaults")), "meta_attributes");
  return (resource, ancestors) => {
    const { id = "", template: templateId } = resource.attributes;
    const template = templates.find(({ attributes }) => attributes["id"] === templateId);
    const parts = (template === undefined ? [resource] : [template, resource]).map(expanded);
    const merged = withChildren(
      resource,
      parts.flatMap((part) => part.children),
    );
    const owners = [merged, ...[...ancestors, section("rsc_defaults")].map(expanded)];
    const sets = ["meta_attributes", "instance_attributes"].flatMap((name) =>
      scored(owners.flatMap((owner) => byPrecedence(owner, name))),
    );
    if (resource.name !== "primitive") return withChildren(resource, sets);
    return makeElement("primitive", { ...(template ?? resource).attributes, id }, [
      ...sets,
      ...children(merged, "utilization"),
      makeElement("operations", {}, withDefaults(operationsOf(parts), operationDefaults)),
    ]);
  };
}

/** An operation of the primitive replaces those of its template with the same name and role. */
function operationsOf(parts: readonly XmlElement[]): readonly XmlElement[] {
  const [own = [], inherited = []] = parts
    .toReversed()
    .map((part) => child(part, "operations")?.children ?? []);
  const keyOf = ({ attributes }: XmlElement): string =>
    `${attributes["name"]} ${attributes["role"]}`;
  const replaced = new Set(own.map(keyOf));
  return [...own, ...inherited.filter((one) => !replaced.has(keyOf(one)))];
}

function withDefaults(
  operations: readonly XmlElement[],
  defaults: readonly XmlElement[],
): readonly XmlElement[] {
  if (defaults.length === 0) return operations;
  const missing = STOP_TASKS.filter(
    (name) => !operations.some(({ attributes }) => attributes["name"] === name),
  ).map((name) => makeElement("op", { id: name, name, interval: "0" }));
  return [...operations, ...missing].map((operation) =>
    withChildren(operation, [
      // Within an operation, the set with the lowest score wins
      ...scored([...defaults.toReversed(), ...byPrecedence(operation, "meta_attributes")]),
      ...children(operation, "instance_attributes"),
    ]),
  );
}

/** Among sets with equal scores, the scheduler reads the last one first. */
function byPrecedence(owner: XmlElement, name: string): readonly XmlElement[] {
  const scoreOf = ({ attributes }: XmlElement): number => parseScore(attributes["score"] ?? "");
  return children(owner, name)
    .toReversed()
    .sort((a, b) => scoreOf(b) - scoreOf(a));
}

function scored(sets: readonly XmlElement[]): readonly XmlElement[] {
  return sets.map((set, at) => withAttribute(set, "score", String(sets.length - at)));
}
