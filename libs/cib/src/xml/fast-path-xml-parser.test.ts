import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { XML_LIMITS, parseStrictly } from "./parse-xml.ts";
import { readPlainXml } from "./fast-path-xml-parser.ts";

const plain = (text: string): ReturnType<typeof readPlainXml> => readPlainXml(text, XML_LIMITS);

/** Returns the full parser's result, or null if it rejects the text. */
function strict(text: string): ReturnType<typeof readPlainXml> {
  const parsed = parseStrictly(text, XML_LIMITS);
  return parsed.ok ? parsed.value : null;
}

test.each([
  { name: "an empty element", text: "<cib/>" },
  {
    name: "attributes, spaces and line ends",
    text: `<?xml version="1.0" encoding="UTF-8"?>\r\n<cib  a="1"\n\tb="x y" >\n <x.y-z _q=""/>\n</cib >\n\n`,
  },
  {
    name: "Object.prototype names as values and elements",
    text: `<cib a="constructor"><toString/></cib>`,
  },
  { name: "non-ASCII letters in values", text: `<cib a="Grüße, 節点"/>` },
  { name: "a > and ' in a value", text: `<cib a="1 > 0 isn't"/>` },
])("matches the full parser: $name", ({ text }) => {
  const element = plain(text);
  expect(element).not.toBeNull();
  expect(element).toEqual(strict(text));
});

test.each([
  { name: "a reference", text: `<cib a="1 &lt; 2"/>` },
  { name: "a tab in a value", text: `<cib a="1\t2"/>` },
  { name: "single quotes", text: `<cib a='1'/>` },
  { name: "spaces around =", text: `<cib a = "1"/>` },
  { name: "a comment", text: `<cib><!-- a --></cib>` },
  { name: "CDATA", text: `<cib><![CDATA[ ]]></cib>` },
  { name: "a document type", text: `<!DOCTYPE cib><cib/>` },
  { name: "an Object.prototype name as an attribute", text: `<cib constructor="1"/>` },
  { name: "a non-ASCII name", text: `<cib größe="1"/>` },
  { name: "a character outside the BMP", text: `<cib a="\u{1f600}"/>` },
])("defers to the full parser: $name", ({ text }) => {
  expect(plain(text)).toBeNull();
  expect(strict(text)).not.toBeNull();
});

test.each([
  "",
  "cib",
  "<cib>",
  "</cib>",
  "<cib></cib2>",
  "<cib/><cib/>",
  '<cib a="1" a="2"/>',
  '<cib a="1"b="2"/>',
  "<cib a/>",
  '<cib a="<"/>',
  '<cib a="1/>',
  "<cib>text</cib>",
  "<1/>",
  "<cib/ >",
  "<a><b></a></b>",
  '<cib a="\u0001"/>',
  "< cib/>",
  "<cib/></cib>",
])("rejects %j", (text) => {
  expect(plain(text)).toBeNull();
  expect(strict(text)).toBeNull();
});

test("enforces the same limits as the full parser", () => {
  expect(readPlainXml("<a><b><c/></b></a>", { depthMax: 2, sizeMax: 9 })).toBeNull();
  expect(readPlainXml(`<a><b x="1"/></a>`, { depthMax: 9, sizeMax: 2 })).toBeNull();
  expect(readPlainXml(`<a><b x="1"/></a>`, { depthMax: 2, sizeMax: 3 })).not.toBeNull();
});

const PIECES = [
  "<a",
  "<b",
  "/>",
  ">",
  "</a>",
  "</b>",
  " ",
  "\n",
  ` x="1"`,
  ` y=""`,
  ` x='2'`,
  "=",
  '"',
  "&amp;",
  "<!-- c -->",
  "é",
  "a",
  '<?xml version="1.0"?>',
];

test.each(Array.from({ length: 40 }, (_, seed) => seed))(
  "every accepted text gives the same tree as the full parser: seed %i",
  (seed) => {
    const prng = new Prng(seed);
    for (let round = 0; round < 200; round++) {
      const text = `<a>${Array.from({ length: 1 + prng.below(8) }, () => PIECES[prng.below(PIECES.length)]).join("")}</a>`;
      const element = plain(text);
      if (element !== null) expect(element, text).toEqual(strict(text));
    }
  },
);

const DOCUMENTS = join(import.meta.dirname, "../../../../../shared/reference/cib");
// Skipped without reference documents in ../shared, which are not distributed
test.runIf(existsSync(DOCUMENTS))(
  "the reference documents give the same tree as the full parser",
  () => {
    for (const file of readdirSync(DOCUMENTS).filter((name) => name.endsWith(".xml"))) {
      const text = readFileSync(join(DOCUMENTS, file), "utf8");
      const element = plain(text);
      if (element !== null) expect(element, file).toEqual(strict(text));
    }
  },
);

test("a value that starts with the previous value is read completely", () => {
  const values = ["10", "1", "10", "100", "", "10"];
  const text = `<a>${values.map((value) => `<b c="${value}" d="x"/>`).join("")}</a>`;
  const read = readPlainXml(text, { depthMax: 9, sizeMax: 99 });
  expect(read?.children.map(({ attributes }) => attributes["c"])).toEqual(values);
});
