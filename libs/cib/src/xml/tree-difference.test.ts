import { expect, test } from "vitest";
import * as fc from "fast-check";
import type { XmlElement } from "../types.ts";
import { makeElement, withAttribute } from "./element.ts";
import { differenceOf, withDifference } from "./tree-difference.ts";

const wholeDifference = (before: XmlElement, after: XmlElement) =>
  [...differenceOf(before, after)].flat();
const leaf = (id: string): XmlElement => makeElement("op", { id });
const tree = makeElement("cib", { epoch: "1" }, [
  makeElement("lrm", {}, ["a", "b", "c", "d", "e"].map(leaf)),
  makeElement("tags"),
]);
const copyOf = (element: XmlElement): XmlElement => structuredClone(element);

/** Returns `tree` with `change` applied to the children of its first child. */
function changed(change: (children: readonly XmlElement[]) => readonly XmlElement[]): XmlElement {
  const [lrm, ...rest] = tree.children as [XmlElement, XmlElement];
  return {
    ...tree,
    attributes: { epoch: "2" },
    children: [{ ...lrm, children: change(lrm.children) }, ...rest],
  };
}

test.each([
  { name: "nothing", after: tree },
  { name: "attributes", after: { ...tree, attributes: { num_updates: "7" } } },
  {
    name: "one child",
    after: changed((all) => all.with(2, withAttribute(all[2]!, "rc-code", "1"))),
  },
  {
    name: "two non-adjacent children",
    after: changed((all) => all.with(0, leaf("x")).with(3, leaf("y"))),
  },
  { name: "a new child in the middle", after: changed((all) => all.toSpliced(2, 0, leaf("n"))) },
  { name: "a removed child", after: changed((all) => all.toSpliced(1, 1)) },
  { name: "reordered children", after: changed((all) => all.toReversed()) },
  { name: "no children left", after: changed(() => []) },
  { name: "a child of another name", after: changed((all) => all.with(1, makeElement("rule"))) },
  { name: "another document", after: makeElement("html") },
])("applying the difference to a copy gives the second tree: $name", ({ after }) =>
  expect(withDifference(copyOf(tree), wholeDifference(tree, after))).toEqual(after),
);

test("unchanged elements are neither included in the difference nor copied", () => {
  const after = changed((all) => all.with(4, leaf("z")));
  const difference = wholeDifference(tree, after),
    copy = copyOf(tree),
    result = withDifference(copy, difference);
  expect(JSON.stringify(difference)).not.toContain(`"b"`);
  expect(result.children[1]).toBe(copy.children[1]);
  expect(result.children[0]?.children[3]).toBe(copy.children[0]?.children[3]);
});

// A thread that receives only differences must always end up with the same document as the sender.
test("property: a copy stays in sync through any sequence of changes", async () => {
  const step = fc.record({ at: fc.nat(6), kind: fc.constantFrom("drop", "add", "set", "swap") });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      let own = tree,
        theirs = copyOf(tree);
      steps.forEach(({ at, kind }, number) => {
        const list = own.children[0]!,
          all = list.children;
        const next =
          kind === "drop"
            ? all.toSpliced(at, 1)
            : kind === "add"
              ? all.toSpliced(at, 0, leaf(`n${number}`))
              : kind === "set" && at < all.length
                ? all.with(at, withAttribute(all[at]!, "set", String(number)))
                : all.toSorted((a, b) => (a.attributes["id"]! < b.attributes["id"]! ? -1 : 1));
        const after = { ...own, children: own.children.with(0, { ...list, children: next }) };
        theirs = withDifference(theirs, structuredClone(wholeDifference(own, after)));
        own = after;
        expect(theirs).toEqual(own);
      });
    }),
  );
});

test.each([null, tree])(
  "a large change comes in small slices, all of which are needed",
  (before) => {
    const after = changed(() => Array.from({ length: 9_000 }, (_, at) => leaf(`n${at}`)));
    const slices = [...differenceOf(before, after)];
    expect(Math.max(...slices.map((slice) => JSON.stringify(slice).length))).toBeLessThan(250_000);
    expect(withDifference(before, slices.flat())).toEqual(after);
    expect(() => withDifference(before, slices.slice(0, -1).flat())).toThrow("incomplete");
  },
);
