import { readFileSync } from "node:fs";
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import type { XmlElement } from "../types.ts";
import { attribute, child, descendants, withAttribute, withChildren } from "../xml/element.ts";
import { parseXml } from "../xml/parse-xml.ts";
import { checkCib } from "./check-cib.ts";
import { isKnownValid } from "./incremental-check.ts";

const COMPLETE = readFileSync(new URL("../../testdata/complete.xml", import.meta.url), "utf8");
const STEPS = 100;

function complete(): XmlElement {
  const parsed = parseXml(COMPLETE);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
}

function hasNoError(root: XmlElement): boolean {
  return checkCib(root, { status: false }).every(({ severity }) => severity !== "error");
}

/** Returns the tree with the element `old` replaced by the elements in `by`. */
function replaced(tree: XmlElement, old: XmlElement, by: readonly XmlElement[]): XmlElement {
  const at = tree.children.indexOf(old);
  if (at >= 0) return withChildren(tree, tree.children.toSpliced(at, 1, ...by));
  const children = tree.children.map((inner) => replaced(inner, old, by));
  const isSame = children.every((inner, place) => inner === tree.children[place]);
  return isSame ? tree : withChildren(tree, children);
}

/** Applies one random edit or typo. */
function changed(root: XmlElement, prng: Prng): XmlElement {
  const all = [...descendants(root)].slice(1);
  const one = all[prng.below(all.length)]!;
  const other = all[prng.below(all.length)]!;
  const names = Object.keys(one.attributes);
  const name = names[prng.below(names.length)] ?? "id";
  const id = attribute(other, "id") ?? "new";
  switch (prng.below(7)) {
    case 0:
      return replaced(root, one, []);
    case 1:
      return replaced(root, one, [one, other]);
    case 2:
      return replaced(root, one, [one, withAttribute(other, "id", `new-${prng.below(1_000)}`)]);
    case 3:
      return replaced(root, one, [withAttribute(one, name, null)]);
    case 4:
      return replaced(root, one, [withAttribute(one, name, id)]);
    case 5:
      return replaced(root, one, [withAttribute(one, "value", `${prng.below(1_000)}`)]);
    default:
      return replaced(root, one, [withAttribute(one, "template", id)]);
  }
}

// Results cached from earlier documents must never hide an error
test.each(Array.from({ length: 30 }, (_, seed) => seed))(
  "agrees with the full check over a sequence of changes, seed %i",
  (seed) => {
    const prng = new Prng(seed);
    let present = complete();
    let valid = 0;
    for (let step = 0; step < STEPS; step += 1) {
      const next = changed(present, prng);
      if (child(next, "configuration") === null) continue;
      expect(isKnownValid(next), `step ${step}`).toBe(hasNoError(next));
      if (!isKnownValid(next)) continue;
      present = next;
      valid += 1;
    }
    expect(valid).toBeGreaterThan(10);
    expect(valid).toBeLessThan(STEPS);
  },
);

test.each([
  { name: "an id in two sections", from: 'id="n1"', to: 'id="r1"' },
  { name: "another schema", from: 'validate-with="pacemaker-3.9"', to: 'validate-with="none"' },
])("defers to the full check for $name", ({ from, to }) => {
  const text = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0">
    <configuration><crm_config><cluster_property_set id="n1"/></crm_config><nodes/>
    <resources><primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints/></configuration><status/></cib>`;
  const read = (changedText: string): boolean => {
    const parsed = parseXml(changedText);
    return parsed.ok && isKnownValid(parsed.value);
  };
  expect(read(text)).toBe(true);
  expect(read(text.replace(from, to))).toBe(false);
});
