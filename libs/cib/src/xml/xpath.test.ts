import { parseXml } from "./parse-xml.ts";
import { expect, test } from "vitest";
import { XpathError, findByXpath, pathOf } from "./xpath.ts";

const parsed = parseXml(
  `<cib><a id="1" n="x"><b id="2"/><b id="3" n="y"/></a><a id="4"><b id="5"><c v="0"/></b></a></cib>`,
);
if (!parsed.ok) throw new Error("the document is not well-formed");
const root = parsed.value;

test.each([
  { path: "/cib/a/b", want: "2 3 5" },
  { path: "//b[@n='y']", want: "3" },
  { path: "//b[@n=\"y\" or @id='5']", want: "3 5" },
  { path: "//b[not(@n)]", want: "2 5" },
  { path: "//*[@id!='2' and @n]", want: "1 3" },
  { path: "//a[b/c/@v='0']", want: "4" },
  { path: "//a[b/c]/b", want: "5" },
  { path: "/cib/a[1]/b[last()]", want: "3" },
  { path: "//c/../..", want: "4" },
  { path: "//b[starts-with(@n,'y')] | //a[contains(@n,'x')]", want: "1 3" },
  { path: "//b[../@id='1']", want: "2 3" },
  { path: "/a", want: "" },
])("$path finds $want", ({ path, want }) => {
  const ids = findByXpath(root, path).map(({ element }) => element.attributes["id"]);
  expect(ids.join(" ")).toBe(want);
});

test("pathOf returns the location of a match", () => {
  expect(findByXpath(root, "//c").map(pathOf)).toStrictEqual(["/cib/a[@id='4']/b[@id='5']/c"]);
});

test.each([
  { path: "//b[", message: "expected the name of an element" },
  { path: "//b/@n", message: "@n is an attribute" },
  { path: "//b[count(c)=1]", message: "the function count() is not supported" },
  { path: "//b]", message: '"]" is not understood' },
  { path: "//b[@n=$x]", message: "is not understood" },
])("$path is rejected: $message", ({ path, message }) => {
  expect(() => findByXpath(root, path)).toThrow(XpathError);
  expect(() => findByXpath(root, path)).toThrow(message);
});
