import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { XmlElement } from "../types.ts";
import { equalElements, makeElement } from "./element.ts";
import { parseXml } from "./parse-xml.ts";
import { serializeXml } from "./serialize-xml.ts";

/** Returns each issue as `line:column message`, or the serialized tree on success. */
function outcome(text: string, limits = {}): string[] {
  const result = parseXml(text, limits);
  if (result.ok) return [serializeXml(result.value)];
  return result.error.map(({ place, message }) =>
    place === null ? message : `${place.line}:${place.column} ${message}`,
  );
}

describe("well-formed text", () => {
  test.each([
    { name: "attributes keep their order", text: `<a z="1" b="2"/>`, want: `<a z="1" b="2"/>` },
    {
      name: "comments, instructions and whitespace are dropped",
      text: `<?xml version="1.0"?>\n<!-- c --><a>\n <?x y?> <b/><!-- d -->\n</a>`,
      want: `<a><b/></a>`,
    },
    { name: "a byte order mark is ignored", text: `\uFEFF<a/>`, want: `<a/>` },
    {
      name: "predefined entities and characters are read",
      text: `<a b="&lt;&amp;&quot;&#65;&#x1F600;"/>`,
      want: `<a b="&lt;&amp;&quot;A\u{1F600}"/>`,
    },
    {
      name: "whitespace in values is normalized unless escaped",
      text: `<a b="1\n2&#10;3"/>`,
      want: `<a b="1 2&#10;3"/>`,
    },
    {
      name: "a document type without content is skipped",
      text: `<!DOCTYPE cib SYSTEM "crm.dtd"><cib/>`,
      want: `<cib/>`,
    },
    {
      name: "Object.prototype properties are ordinary names",
      text: `<a constructor="1" __proto__="2"><toString/></a>`,
      want: `<a constructor="1" __proto__="2"><toString/></a>`,
    },
  ])("$name", ({ text, want }) => expect(outcome(text)).toEqual([want]));

  test("source positions are the line and column of the start tag", () => {
    const result = parseXml(`<a>\n  <b/><c\n/>\r\n\t<d>\u{1F600}</d></a>`.replace("\u{1F600}", ""));
    const places = result.ok
      ? [result.value, ...result.value.children].map(
          ({ name, place }) => `${name}${place?.line}:${place?.column}`,
        )
      : [];
    expect(places).toEqual(["a1:1", "b2:3", "c2:7", "d4:2"]);
  });

  test("columns count UTF-16 code units", () => {
    const result = parseXml(`<a b="\u{1F600}"><c/></a>`);
    expect(result.ok && result.value.children[0]?.place).toEqual({ line: 1, column: 11 });
  });
});

describe("ill-formed text is reported with its position and what was expected", () => {
  const open = `because <group id="g"> at 2:1 is open`;
  test.each([
    { text: "", want: ["1:1 the text is empty: expected an XML document"] },
    { text: " \n", want: ["1:1 the text is empty: expected an XML document"] },
    { text: "hello", want: [`1:1 expected an XML document, found "hello"`] },
    {
      text: `<r>\n<group id="g">\n<p/></p>\n</group></r>`,
      want: [`3:5 expected </group> ${open}, found </p>, which has no start tag`],
    },
    {
      text: `<r>\n<group id="g">\n</p>\n</group>\n<q></s></q></r>`,
      want: [
        `3:1 expected </group> ${open}, found </p>, which has no start tag`,
        `5:4 expected </q> because <q> at 5:1 is open, found </s>, which has no start tag`,
      ],
    },
    { text: `<r>\n<group id="g">\n</r>`, want: [`3:1 expected </group> ${open}, found </r>`] },
    {
      text: `<r>\n<group id="g">\n`,
      want: [`3:1 expected </group> ${open}, found the end of the document`],
    },
    {
      text: `<r></r></r>`,
      want: ["1:8 found </r> without an open element: expected the end of the document"],
    },
    {
      text: `<r a="1" a="2"></q>`,
      want: ["1:10 not well-formed: attribute a of <r> is given twice"],
    },
    {
      text: `<r a='<'/>`,
      want: [
        `1:7 not well-formed: "<" is not allowed in the value of attribute a of <r>: write &lt;`,
      ],
    },
    {
      text: `<r>\u{1F600}\n<b a=1/></r>`,
      want: [
        `2:4 not well-formed: attribute a of <b> has a value without quotes: expected a="..."`,
      ],
    },
    {
      text: `<r>\n<node id="4" type\n="a" un ame="n"/></r>`,
      want: [`3:6 not well-formed: attribute un of <node id="4"> has no value: expected un="..."`],
    },
    {
      text: `<r>\n<b id="x" c="y>\n<d e="z"/></b></r>`,
      want: [`2:11 not well-formed: the value of attribute c of <b id="x"> has no closing quote`],
    },
    {
      text: `<r a="1"b="2"/>`,
      want: [
        `1:9 not well-formed: expected a space, "/" or ">" after attribute a of <r>, found "b"`,
      ],
    },
    {
      text: `<r a="R&D"/>`,
      want: [
        "1:11 not well-formed: Unterminated reference (a reference must end with `;`) in attribute a of <r>",
      ],
    },
    {
      text: `<!DOCTYPE r [<!ENTITY e "x">]><r a="&e;"/>`,
      want: [
        "1:37 not well-formed: Named entity isn't defined: &e; in attribute a of <r>; entities of a document type declaration are not read",
      ],
    },
    { text: `<r><b>word</b></r>`, want: [`1:7 text is not allowed in <b>: "word"`] },
    { text: `<r><![CDATA[x]]></r>`, want: [`1:4 text is not allowed in <r>: "x"`] },
  ])("$text", ({ text, want }) => expect(outcome(text)).toEqual(want));

  test("many stray tags give a bounded list", () => {
    expect(outcome(`<r>${"</x>".repeat(1000)}</r>`)).toHaveLength(20);
  });
});

describe("limits", () => {
  test.each([
    {
      name: "length",
      text: "<a/>",
      limits: { lengthMax: 3 },
      want: "1:1 the text has 4 characters; at most 3 are accepted",
    },
    {
      name: "depth",
      text: "<a><a><a/></a></a>",
      limits: { depthMax: 2 },
      want: "1:7 elements are nested deeper than 2 levels",
    },
    {
      name: "number of elements and attributes",
      text: `<a><b c="1" d="2"/></a>`,
      limits: { sizeMax: 3 },
      want: "1:4 the text has more than 3 elements and attributes",
    },
  ])("$name", ({ text, limits, want }) => expect(outcome(text, limits)).toEqual([want]));

  test("a document exactly at the limits is accepted", () => {
    expect(outcome(`<a><b c="1"/></a>`, { lengthMax: 17, depthMax: 2, sizeMax: 3 })).toEqual([
      `<a><b c="1"/></a>`,
    ]);
  });

  test.each([
    { name: "depth bomb", text: "<a>".repeat(3_000_000) },
    {
      name: "depth bomb hidden behind a document type",
      text: `<!DOCTYPE a SYSTEM "[x">${"<a>".repeat(100_000)}`,
    },
    {
      name: "depth bomb in an internal subset that ends early",
      text: `<!DOCTYPE a [ ]><!-- -->${"<a>".repeat(100_000)}`,
    },
    {
      name: "billion laughs",
      text: `<!DOCTYPE a [<!ENTITY a "aaaa"><!ENTITY b "&a;&a;&a;&a;">]><a>&b;</a>`,
    },
    {
      name: "external entity",
      text: `<!DOCTYPE a [<!ENTITY x SYSTEM "file:///etc/passwd">]><a b="&x;"/>`,
    },
    { name: "wide bomb", text: `<a>${"<b/>".repeat(4_100_000)}</a>` },
    { name: "huge", text: " ".repeat(64 * 1024 * 1024 + 1) },
  ])("$name is rejected quickly", ({ text }) => {
    // Parsing normally takes half a second of CPU time. If the XML bomb went undetected, it would
    // exhaust memory.
    const before = process.cpuUsage();
    expect(parseXml(text).ok).toBe(false);
    expect(process.cpuUsage(before).user / 1_000).toBeLessThan(8_000);
  });
});

const xmlName = fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_.-]{0,8}$/);
/** Generates text that is valid in XML. Invalid characters are covered in serialize-xml.test.ts. */
const xmlText = fc
  .string({ unit: "grapheme", maxLength: 12 })
  .map((text) => text.replaceAll(/[^\t\n\r -\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu, ""));
const attributes = fc.dictionary(xmlName, xmlText, { maxKeys: 4 });
const xmlTree = fc.letrec<{ element: XmlElement }>((tie) => ({
  element: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    fc.tuple(xmlName, attributes).map(([name, values]) => makeElement(name, values)),
    fc
      .tuple(xmlName, attributes, fc.array(tie("element"), { maxLength: 3 }))
      .map(([name, values, inner]) => makeElement(name, values, inner)),
  ),
})).element;

test("property: serialized trees round-trip, indented or not", async () => {
  await fc.assert(
    fc.property(xmlTree, fc.boolean(), (tree, indent) => {
      const result = parseXml(serializeXml(tree, { indent }));
      return (
        result.ok &&
        equalElements(result.value, tree) &&
        serializeXml(result.value, { indent }) === serializeXml(tree, { indent })
      );
    }),
  );
});

const SEED = `<?xml version="1.0"?><!DOCTYPE cib [<!ENTITY e "x">]><cib a="1" b='2'><!-- c --><p id="x&amp;"><q/><![CDATA[ ]]></p><?pi x?></cib>`;

test("property: mutated text never throws, and errors have a message and a position", async () => {
  const piece = fc.constantFrom(
    "<",
    ">",
    "/",
    "&",
    ";",
    '"',
    "'",
    "=",
    "]",
    "[",
    "!",
    "-",
    "?",
    "x",
    " ",
    "\0",
    "\uD800",
    "\u{1F600}",
    "</p>",
    "<p>",
    "]]>",
  );
  const edit = fc.record({ at: fc.nat(SEED.length), drop: fc.nat(3), add: piece });
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 6 }), (edits) => {
      let text = SEED;
      for (const { at, drop, add } of edits) text = text.slice(0, at) + add + text.slice(at + drop);
      const result = parseXml(text);
      return (
        result.ok ||
        (result.error.length > 0 &&
          result.error.every(
            (issue) => issue.severity === "error" && issue.message !== "" && issue.place !== null,
          ))
      );
    }),
    { numRuns: 2000 },
  );
});
