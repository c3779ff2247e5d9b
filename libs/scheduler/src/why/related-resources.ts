/**
 * Finds the resources and constraints related to one resource: its parents, its members, and the
 * resources that constraints link to it. Pure.
 */
import { type Cib, type XmlElement, attribute, child, descendants, readTags } from "@quorate/cib";
import { RESOURCES } from "./cib-edits.ts";

export interface ConstraintLink {
  readonly element: XmlElement;
  readonly id: string;
  /** Ids of the resources that the constraint refers to, directly or through a tag or template. */
  readonly resources: readonly string[];
  /**
   * The number of other constraints that lie between the queried resource and this constraint. 0 if
   * this constraint directly names the resource, its parent or one of its members.
   */
  readonly distance: number;
}

export interface Relations {
  /** Configured id: without instance number. */
  readonly id: string;
  /** The instance suffix, such as `:1`, if one clone instance was queried; otherwise "". */
  readonly instance: string;
  readonly kind: string;
  /** The resource's id, followed by its ancestors from innermost to outermost. */
  readonly chain: readonly string[];
  /** The resource's primitives, in document order. */
  readonly primitives: readonly string[];
  /** Ids of the top-level resource and all resources in it. */
  readonly family: ReadonlySet<string>;
  /**
   * The resources that constraints link to the queried resource, and the earlier members of its
   * group, nearest first.
   */
  readonly tied: readonly {
    readonly id: string;
    readonly primitives: readonly string[];
    readonly distance: number;
  }[];
  /** The related constraints, nearest first, then in document order. */
  readonly constraints: readonly ConstraintLink[];
}

/** Maximum number of constraint links to follow. Longer chains do not help an explanation. */
const DISTANCE_MAX = 3;
const TIED_MAX = 40;

/**
 * Returns the relations, or null if the resource is not configured. A clone instance is looked up
 * by its configured id.
 */
export function relationsOf(cib: Cib, resource: string): Relations | null {
  const configuration = child(cib.root, "configuration") ?? cib.root;
  const id = plainId(resource);
  const trees = child(configuration, "resources")?.children ?? [];
  const path = trees.map((tree) => pathTo(tree, id)).find((found) => found !== null);
  const own = path?.at(-1);
  if (path === undefined || path === null || own === undefined) return null;
  const constraints = readLinks(configuration);
  const family = new Set(
    [...path, ...descendants(own)].flatMap((element) =>
      RESOURCES.has(element.name) ? (attribute(element, "id") ?? []) : [],
    ),
  );
  const before = membersBefore(path.at(-2), own);
  const tied = new Map<string, number>(before.map((one) => [one, 1]));
  const linked = new Map<XmlElement, number>();
  let front: ReadonlySet<string> = family;
  for (let distance = 0; distance < DISTANCE_MAX && front.size > 0; distance += 1) {
    const next = new Set<string>(distance === 0 ? before : []);
    for (const { element, resources } of constraints) {
      if (linked.has(element) || !resources.some((one) => front.has(one))) continue;
      linked.set(element, distance);
      for (const one of resources)
        if (!family.has(one) && !tied.has(one) && tied.size < TIED_MAX) {
          next.add(one);
          tied.set(one, distance + 1);
        }
    }
    front = new Set([...next].flatMap((one) => familyOf(trees, one)));
  }
  return {
    id,
    instance: resource.slice(id.length),
    kind: own.name,
    chain: path.toReversed().flatMap((element) => attribute(element, "id") ?? []),
    primitives: primitivesIn(own),
    family: new Set(familyOf(trees, id)),
    tied: [...tied].map(([one, distance]) => ({
      id: one,
      primitives: trees.flatMap((tree) => pathTo(tree, one)?.slice(-1) ?? []).flatMap(primitivesIn),
      distance,
    })),
    constraints: constraints
      .flatMap((link) =>
        linked.has(link.element) ? [{ ...link, distance: linked.get(link.element) ?? 0 }] : [],
      )
      .toSorted((a, b) => a.distance - b.distance),
  };
}

/** Removes the instance number from a resource id. */
export function plainId(resource: string): string {
  return resource.replace(/:\d+$/, "");
}

/** True if this primitive or instance is, or belongs to, the queried resource. */
export function isPartOf({ primitives, instance }: Relations, resource: string): boolean {
  return (
    primitives.includes(plainId(resource)) &&
    (resource.endsWith(instance) || plainId(resource) === resource)
  );
}

/**
 * Returns the ids of the group members that precede `own`. A group member depends on all earlier
 * members.
 */
function membersBefore(parent: XmlElement | undefined, own: XmlElement): string[] {
  if (parent?.name !== "group") return [];
  return parent.children
    .slice(0, parent.children.indexOf(own))
    .flatMap((one) => (one.name === "primitive" ? (attribute(one, "id") ?? []) : []));
}

/**
 * Returns the elements from `element` down to the resource with this id, or null if it is not
 * found.
 */
function pathTo(element: XmlElement, id: string): XmlElement[] | null {
  if (!RESOURCES.has(element.name)) return null;
  if (attribute(element, "id") === id) return [element];
  for (const inner of element.children) {
    const path = pathTo(inner, id);
    if (path !== null) return [element, ...path];
  }
  return null;
}

function primitivesIn(element: XmlElement): string[] {
  return [...descendants(element)].flatMap((one) =>
    one.name === "primitive" ? (attribute(one, "id") ?? []) : [],
  );
}

/** Returns the ids of all resources in the same top-level resource. */
function familyOf(trees: readonly XmlElement[], id: string): string[] {
  const tree = trees.find((one) => pathTo(one, id) !== null);
  return tree === undefined
    ? [id]
    : [...descendants(tree)].flatMap((element) =>
        RESOURCES.has(element.name) ? (attribute(element, "id") ?? []) : [],
      );
}

function readLinks(configuration: XmlElement): Omit<ConstraintLink, "distance">[] {
  const tags = new Map(readTags(configuration));
  for (const one of descendants(child(configuration, "resources") ?? configuration)) {
    const { id = "", template } = one.attributes;
    if (one.name === "primitive" && template !== undefined)
      tags.set(template, [...(tags.get(template) ?? []), id]);
  }
  const named = (element: XmlElement): string[] => [
    ...["rsc", "with-rsc", "first", "then"].flatMap((name) => attribute(element, name) ?? []),
    ...[...descendants(element)].flatMap((inner) =>
      inner.name === "resource_ref" ? (attribute(inner, "id") ?? []) : [],
    ),
  ];
  return (child(configuration, "constraints")?.children ?? []).flatMap((element) => {
    const id = attribute(element, "id");
    return id === null
      ? []
      : [{ element, id, resources: named(element).flatMap((one) => tags.get(one) ?? [one]) }];
  });
}
