/** Reads the parts that all types of constraints share, and resolves the names in them. */
import { readTags } from "../tags.ts";
import type { XmlElement } from "../types.ts";
import { parseWord } from "../values.ts";
import { child, children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";

export type ConstraintRole = "started" | "promoted";

/** A configured primitive, with the top-level resource that contains it or that it is. */
export interface NamedPrimitive {
  readonly id: string;
  readonly top: XmlElement;
}

const CONTAINERS = ["group", "clone", "master", "bundle"];

export function constraintsNamed(
  configuration: XmlElement,
  ...names: readonly string[]
): readonly XmlElement[] {
  const constraints = child(configuration, "constraints")?.children ?? [];
  return constraints.filter(({ name }) => names.includes(name));
}

/**
 * Returns the resources that a constraint names, with each tag or template replaced by its members.
 * It ignores patterns, and sets that are given by `id-ref`.
 */
export function resourcesNamedBy(
  configuration: XmlElement,
  constraint: XmlElement,
): readonly string[] {
  const sides = ["first", "then", "rsc", "with-rsc"].flatMap(
    (name) => constraint.attributes[name] ?? [],
  );
  const members = membersByName(configuration);
  return [...sides, ...constraint.children.flatMap(membersOf)].flatMap(
    (name) => members.get(name) ?? name,
  );
}

const membersByName = memoized((configuration): ReadonlyMap<string, readonly string[]> => {
  const resources = child(configuration, "resources")?.children ?? [];
  const derived = resources
    .filter(({ name }) => name === "template")
    .map((template) => [idOf(template), primitivesNamed(configuration, [idOf(template)])] as const)
    .filter(([, primitives]) => primitives.length > 0)
    .map(([template, primitives]) => [template, primitives.map(({ id }) => id)] as const);
  return new Map([...derived, ...readTags(configuration)]);
});

export function membersOf(set: XmlElement): readonly string[] {
  return children(set, "resource_ref").map(idOf);
}

export function roleNamed(text: string | undefined): ConstraintRole {
  return parseWord(text, ["Promoted", "Master"]) === null ? "started" : "promoted";
}

/** Returns the primitives for which the ids of resources, tags or templates stand. */
export function primitivesNamed(
  configuration: XmlElement,
  names: readonly string[],
): readonly NamedPrimitive[] {
  const byName = primitivesByName(configuration);
  return names.flatMap((name) => byName.get(name) ?? []);
}

const primitivesByName = memoized((configuration): ReadonlyMap<string, NamedPrimitive[]> => {
  const byName = new Map<string, NamedPrimitive[]>();
  const visit = (element: XmlElement, path: readonly XmlElement[]): void => {
    if (CONTAINERS.includes(element.name))
      for (const inner of element.children) visit(inner, [...path, inner]);
    if (element.name !== "primitive") return;
    const primitive = { id: idOf(element), top: path[0]! };
    for (const name of path.map(idOf).concat(element.attributes["template"] ?? [])) {
      if (!byName.has(name)) byName.set(name, []);
      byName.get(name)!.push(primitive);
    }
  };
  for (const top of child(configuration, "resources")?.children ?? []) visit(top, [top]);
  for (const [tag, members] of readTags(configuration)) {
    const tagged = members.flatMap((id) => byName.get(id) ?? []);
    if (!byName.has(tag)) byName.set(tag, tagged);
  }
  return byName;
});

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}
