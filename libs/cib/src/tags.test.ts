import { expect, test } from "vitest";
import { findTag, readTags } from "./tags.ts";
import type { XmlElement } from "./types.ts";
import { parseXml } from "./xml/parse-xml.ts";

function cib(tags: string): XmlElement {
  const parsed = parseXml(`<cib><configuration><resources/>${tags}</configuration></cib>`);
  if (!parsed.ok) throw new Error("this is no XML");
  return parsed.value;
}
const SSD = `<tag id="ssd"><obj_ref id="n1"/><obj_ref id="n2"/><obj_ref id="n1"/></tag>`;

test("a tag lists each member once, and an unknown tag is null", () => {
  const root = cib(`<tags>${SSD}<tag id="old"><obj_ref id="n3"/></tag></tags>`);
  expect([...readTags(root)]).toEqual([
    ["ssd", ["n1", "n2"]],
    ["old", ["n3"]],
  ]);
  expect(findTag(root, "ssd")).toEqual(["n1", "n2"]);
  expect(findTag(root, "n1")).toBe(null);
});

test("a configuration may have no tags", () => {
  expect([...readTags(cib(""))]).toEqual([]);
  expect(findTag(cib(""), "ssd")).toBe(null);
});
