/**
 * Computes and applies the difference between an old tree and a modified version of it. Elements
 * that both trees share are counted instead of copied, so the difference is as small as the change.
 * Another thread can apply the difference to its own copy of the old tree, reusing the unchanged
 * elements of that copy.
 */
import type { XmlElement } from "../types.ts";

export type TreeDifference =
  /** An element that has no counterpart in the old tree. */
  | { readonly kind: "new"; readonly element: XmlElement }
  /**
   * A modified element. `first` and `last` are the numbers of unchanged children at the start and
   * at the end.
   */
  | {
      readonly kind: "changed";
      readonly attributes: XmlElement["attributes"];
      readonly place: XmlElement["place"];
      readonly first: number;
      readonly last: number;
      /**
       * One entry for each child between the `first` leading and the `last` trailing children. Null
       * means that the child is unchanged.
       */
      readonly between: readonly (TreeDifference | null)[];
    };

export function differenceOf(before: XmlElement, after: XmlElement): TreeDifference {
  if (before.name !== after.name) return { kind: "new", element: after };
  const was = before.children,
    is = after.children;
  let first = 0,
    last = 0;
  while (first < was.length && first < is.length && was[first] === is[first]) first += 1;
  while (
    last < was.length - first &&
    last < is.length - first &&
    was[was.length - 1 - last] === is[is.length - 1 - last]
  )
    last += 1;
  const between = is.slice(first, is.length - last).map((child, at): TreeDifference | null => {
    const old = was[first + at];
    return old === child
      ? null
      : old === undefined
        ? { kind: "new", element: child }
        : differenceOf(old, child);
  });
  return {
    kind: "changed",
    attributes: after.attributes,
    place: after.place,
    first,
    last,
    between,
  };
}

/**
 * Applies a difference to `before`, which must equal the tree that the difference was computed
 * from.
 */
export function withDifference(before: XmlElement, difference: TreeDifference): XmlElement {
  if (difference.kind === "new") return difference.element;
  const { attributes, place, first, last, between } = difference;
  const was = before.children;
  const made = between.map((change, at) => {
    const old = was[first + at];
    if (change?.kind === "new") return change.element;
    if (old === undefined)
      throw new Error(
        `the difference does not belong to this tree: <${before.name}> has no child ${first + at}`,
      );
    return change === null ? old : withDifference(old, change);
  });
  return {
    name: before.name,
    attributes,
    children: [...was.slice(0, first), ...made, ...was.slice(was.length - last)],
    place,
  };
}
