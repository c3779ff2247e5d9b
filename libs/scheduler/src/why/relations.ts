/**
 * Which resources and constraints have to do with one resource: what it is part of, what it holds,
 * and what it is tied to. Pure.
 */
import { type Cib, type XmlElement, attribute, child, descendants, readTags } from "@quorate/cib";
import { RESOURCES } from "./edits.ts";

export interface ConstraintLink {
  readonly element: XmlElement;
  readonly id: string;
  /** Ids of the resources that it names, also by a tag or a template. */
  readonly resources: readonly string[];
  /**
   * Steps from the resource asked about: 0 when the constraint names it, or what it is part of or
   * holds.
   */
  readonly distance: number;
}

export interface Relations {
  /** Configured id: without instance number. */
  readonly id: string;
  /** `:1` when one instance of a clone was asked about; else "". */
  readonly instance: string;
  readonly kind: string;
  /** The resource itself first, then what it stands in, inside out. */
  readonly chain: readonly string[];
  /** Primitives in it, in document order. */
  readonly primitives: readonly string[];
  /** Everything in the same top-level resource, that one included. */
  readonly family: ReadonlySet<string>;
  /**
   * What is tied to it by constraints or stands before it in its group, nearest first, with all
   * their primitives.
   */
  readonly tied: readonly {
    readonly id: string;
    readonly primitives: readonly string[];
    readonly distance: number;
  }[];
  /** Nearest first, then in document order. */
  readonly constraints: readonly ConstraintLink[];
}

/** Beyond this nothing is a short story any more. */
const DISTANCE_MAX = 3;
const TIED_MAX = 40;

/**
 * Null when the configuration has no such resource. Instances of clones go by the configured id.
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

/** Without the number of an instance. */
export function plainId(resource: string): string {
  return resource.replace(/:\d+$/, "");
}

/** Whether this primitive, or instance of one, is (part of) what was asked about. */
export function isPartOf({ primitives, instance }: Relations, resource: string): boolean {
  return (
    primitives.includes(plainId(resource)) &&
    (resource.endsWith(instance) || plainId(resource) === resource)
  );
}

/** Members of a group wait for those before them. */
function membersBefore(parent: XmlElement | undefined, own: XmlElement): string[] {
  if (parent?.name !== "group") return [];
  return parent.children
    .slice(0, parent.children.indexOf(own))
    .flatMap((one) => (one.name === "primitive" ? (attribute(one, "id") ?? []) : []));
}

/** From the top-level element down to the one with this id. */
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

/** What stands in the same top-level resource. */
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
