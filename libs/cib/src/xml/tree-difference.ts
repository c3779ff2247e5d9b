/**
 * Computes and applies the difference between an old tree and a modified version of it. Elements
 * that both trees share are counted instead of copied, so the difference is as small as the change.
 * Another thread can apply the difference to its own copy of the old tree, reusing the unchanged
 * elements of that copy.
 */
import type { XmlElement } from "../types.ts";
import { countElements } from "./count-elements.ts";

/** Each step adds to the children of the innermost open element. */
type Step =
  /** A small element that has no counterpart in the old tree. */
  | { readonly kind: "new"; readonly element: XmlElement }
  /** Unchanged children of the open element's counterpart. */
  | { readonly kind: "keep"; readonly from: number; readonly count: number }
  /** A modified or large element. Its counterpart, if it has one, is at the same position. */
  | ({ readonly kind: "open" } & Omit<XmlElement, "children">)
  | { readonly kind: "close" };

export type TreeDifference = readonly Step[];

const NEW_ELEMENTS_MAX = 100;
const SLICE_ELEMENTS = 2_000;

/** Yields the difference in slices of a bounded size, and computes each only when it is taken. */
export function* differenceOf(
  before: XmlElement | null,
  after: XmlElement,
): Generator<TreeDifference, void> {
  let slice: Step[] = [];
  let size = 0;
  for (const step of stepsOf(before, after)) {
    if (size >= SLICE_ELEMENTS) {
      yield slice;
      [slice, size] = [[], 0];
    }
    slice.push(step);
    size += step.kind === "new" ? countElements(step.element, NEW_ELEMENTS_MAX) : 1;
  }
  yield slice;
}

function* stepsOf(before: XmlElement | null, after: XmlElement): Generator<Step, void> {
  const { name, attributes, place, children: is } = after;
  const isRelated = before?.name === name && before.attributes["id"] === attributes["id"];
  if (!isRelated && countElements(after, NEW_ELEMENTS_MAX) < NEW_ELEMENTS_MAX) {
    yield { kind: "new", element: after };
    return;
  }
  const was = before?.children ?? [];
  const shared = Math.min(was.length, is.length);
  let last = 0;
  while (last < shared && was[was.length - 1 - last] === is[is.length - 1 - last]) last += 1;
  yield { kind: "open", name, attributes, place };
  const end = is.length - last;
  for (let at = 0; at < end; at += 1) {
    const from = at;
    while (at < end && was[at] === is[at]) at += 1;
    if (at > from) yield { kind: "keep", from, count: at - from };
    if (at < end) yield* stepsOf(was[at] ?? null, is[at]!);
  }
  if (last > 0) yield { kind: "keep", from: was.length - last, count: last };
  yield { kind: "close" };
}

/** Applies all slices of a difference, joined, to a tree that equals its `before`. */
export function withDifference(before: XmlElement | null, difference: TreeDifference): XmlElement {
  const roots: XmlElement[] = [];
  const open: { was: readonly XmlElement[]; is: XmlElement[] }[] = [
    { was: before === null ? [] : [before], is: roots },
  ];
  for (const step of difference) {
    const { was, is } = open.at(-1)!;
    if (step.kind === "new") is.push(step.element);
    else if (step.kind === "close") open.pop();
    else if (step.kind === "open") {
      const { name, attributes, place } = step;
      const children: XmlElement[] = [];
      open.push({ was: was[is.length]?.children ?? [], is: children });
      is.push({ name, attributes, children, place });
    } else {
      const end = step.from + step.count;
      if (end > was.length) throw new Error("the difference does not belong to this tree");
      for (const kept of was.slice(step.from, end)) is.push(kept);
    }
  }
  if (open.length !== 1 || roots.length !== 1) throw new Error("the difference is incomplete");
  return roots[0]!;
}
