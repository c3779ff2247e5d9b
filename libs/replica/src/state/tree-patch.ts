/**
 * The difference between two XML trees, as JSON. Patches are part of the replicated state, so a
 * patch depends only on the contents of the trees, never on which objects they share.
 */
import { type XmlElement, attribute } from "@quorate/cib";

/** An XML element as its name, attributes and children. */
export type Tree = readonly [string, Readonly<Record<string, string>>, readonly Tree[]];

/** Turns a source element into a target element of the same name and id. */
export interface TreePatch {
  /** The target's attributes. Absent if they equal the source's. */
  readonly attributes?: Readonly<Record<string, string>>;
  /** The target's children, in order. */
  readonly children: readonly ChildSource[];
}

type ChildSource =
  /** `count` consecutive children of the source, unchanged. */
  | { readonly from: number; readonly count: number }
  | { readonly from: number; readonly patch: TreePatch }
  | { readonly tree: Tree };

/** Returns the patch that turns `source` into `target`, or null if they are equal. */
export function createPatch(source: XmlElement, target: XmlElement): TreePatch | null {
  if (source === target) return null;
  const children = childSources(source.children, target.children);
  if (!hasSameAttributes(source, target)) return { attributes: target.attributes, children };
  const [first = { from: 0, count: 0 }] = children;
  const copiesAll = "count" in first && first.count === source.children.length;
  return copiesAll && target.children.length === source.children.length ? null : { children };
}

/** Unchanged children are shared with `source`. */
export function applyPatch(source: XmlElement, patch: TreePatch): XmlElement {
  const children = patch.children.flatMap((part) => {
    if ("tree" in part) return [elementOf(part.tree)];
    if ("patch" in part) return [applyPatch(source.children[part.from]!, part.patch)];
    return source.children.slice(part.from, part.from + part.count);
  });
  const { attributes = source.attributes } = patch;
  return { name: source.name, attributes, children, place: null };
}

/** Converts an element to JSON, without its position in the original XML text. */
export function treeOf({ name, attributes, children }: XmlElement): Tree {
  return [name, attributes, children.map(treeOf)];
}

export function elementOf([name, attributes, children]: Tree): XmlElement {
  return { name, attributes, children: children.map(elementOf), place: null };
}

function childSources(
  sources: readonly XmlElement[],
  targets: readonly XmlElement[],
): readonly ChildSource[] {
  const parts: ChildSource[] = [];
  let positions: ReadonlyMap<string, number> | null = null;
  let next = 0;
  for (const target of targets) {
    const isNext = next < sources.length && isCounterpart(sources[next]!, target);
    if (!isNext) positions ??= new Map(sources.map((source, at) => [keyOf(source), at]));
    const from = isNext ? next : positions?.get(keyOf(target));
    if (from === undefined) {
      parts.push({ tree: treeOf(target) });
      continue;
    }
    next = from + 1;
    const patch = createPatch(sources[from]!, target);
    const last = parts.at(-1);
    if (patch !== null) parts.push({ from, patch });
    else if (last !== undefined && "count" in last && last.from + last.count === from)
      parts[parts.length - 1] = { from: last.from, count: last.count + 1 };
    else parts.push({ from, count: 1 });
  }
  return parts;
}

function isCounterpart(a: XmlElement, b: XmlElement): boolean {
  return a === b || keyOf(a) === keyOf(b);
}

function keyOf(element: XmlElement): string {
  return `${element.name} ${attribute(element, "id") ?? ""}`;
}

function hasSameAttributes(a: XmlElement, b: XmlElement): boolean {
  const names = Object.keys(a.attributes);
  return (
    names.length === Object.keys(b.attributes).length &&
    names.every((name) => attribute(a, name) === attribute(b, name))
  );
}
