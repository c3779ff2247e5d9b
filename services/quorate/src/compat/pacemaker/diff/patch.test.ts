import { type XmlElement, equalElements, parseXml, serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { applyPatch } from "./apply-patch.ts";
import { makePatch } from "./make-patch.ts";

function parse(text: string): XmlElement {
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(`not well-formed: ${text}`);
  return parsed.value;
}

const BEFORE = '<cib epoch="1"><a id="1" x="1" y="2"/><a id="2"><b/><b/></a><c/></cib>';

test.each([
  {
    name: "attributes",
    after: '<cib epoch="1"><a id="1" x="3" z="4"/><a id="2"><b/><b/></a><c/></cib>',
  },
  {
    name: "a new element in the middle",
    after:
      '<cib epoch="1"><a id="1" x="1" y="2"/><d id="9"><e/></d><a id="2"><b/><b/></a><c/></cib>',
  },
  { name: "a removed element", after: '<cib epoch="1"><a id="2"><b/><b/></a><c/></cib>' },
  {
    name: "removing one of two elements without an id",
    after: '<cib epoch="1"><a id="1" x="1" y="2"/><a id="2"><b/></a><c/></cib>',
  },
  {
    name: "reordered elements",
    after: '<cib epoch="1"><c/><a id="2"><b/><b/></a><a id="1" x="1" y="2"/></cib>',
  },
  {
    name: "all kinds of change together",
    after: '<cib epoch="2"><f/><a id="2" n="1"><b q="1"/></a><a id="1"/><g id="7"/></cib>',
  },
])("applying the patch turns the first document into the second: $name", ({ after }) => {
  const [first, second] = [parse(BEFORE), parse(after)];
  const patch = makePatch(first, second, { versions: true });
  const patched = applyPatch(first, parse(serializeXml(patch!)));
  expect(patched.ok && serializeXml(patched.value)).toBe(serializeXml(second));
  expect(patched.ok && equalElements(patched.value, second)).toBe(true);
});

test("equal documents have no patch", () => {
  expect(makePatch(parse(BEFORE), parse(BEFORE), { versions: true })).toBeNull();
});

test.each([
  {
    name: "for another version",
    patch: '<diff format="2"><version><source epoch="7"/></version></diff>',
    isOld: true,
    message: "it is for version 0.7, and the CIB has 0.1",
  },
  {
    name: "for a missing element",
    patch: '<diff format="2"><change operation="delete" path="/cib/z"/></diff>',
    isOld: false,
    message: "delete /cib/z: there is no such element",
  },
  {
    name: "in an unknown format",
    patch: "<diff/>",
    isOld: false,
    message: "it is not a crm_diff patch (format 2)",
  },
])("rejects a patch $name", ({ patch, isOld, message }) => {
  expect(applyPatch(parse(BEFORE), parse(patch))).toStrictEqual({
    ok: false,
    error: { isOld, message },
  });
});
