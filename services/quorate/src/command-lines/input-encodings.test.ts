/** Tests the reader of input files together with the comment syntax of each format. */
import { gzipSync } from "node:zlib";
import { XML_TEXT } from "@quorate/cib";
import { PLAIN_TEXT, type TextFormat } from "@quorate/core";
import { CRM_TEXT } from "@quorate/dialects";
import { PVFS2_CONF_TEXT } from "@quorate/pvfs2";
import { YAML_TEXT } from "@quorate/runtime";
import { badInputText, decodeText, isBadInput } from "@quorate/runtime/input";
import { COMMENT_LINES, HASH_COMMENTS, SHELL_COMMENTS } from "@quorate/setup";
import { describe, expect, test } from "vitest";

const latin = (text: string): Buffer => Buffer.from(text, "latin1");
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");
const declaring = (encoding: string): string => `<?xml version="1.0" encoding="${encoding}"?>`;

/** Returns the text, or else the error's message. */
function read(bytes: Buffer, format: TextFormat = PLAIN_TEXT): string {
  try {
    return decodeText(bytes, format);
  } catch (error) {
    if (isBadInput(error)) return badInputText("f", error);
    throw error;
  }
}

const refusal = (line: number, encoding = "UTF-8"): string =>
  `f:${line}: has a byte that is not valid ${encoding} text; save the file as UTF-8`;

test.each([
  { name: "UTF-8", bytes: Buffer.from("Köln \u{1F600}"), want: "Köln \u{1F600}" },
  { name: "UTF-8 with a mark", bytes: Buffer.from("\uFEFFKöln"), want: "Köln" },
  { name: "UTF-16LE", bytes: utf16("\uFEFFKöln"), want: "Köln" },
  { name: "UTF-16BE", bytes: utf16("\uFEFFKöln").swap16(), want: "Köln" },
  { name: "a stored U+FFFD", bytes: Buffer.from("K\uFFFDln"), want: "K\uFFFDln" },
  {
    name: "a declared encoding",
    bytes: latin(`${declaring("windows-1252")}\x80ö`),
    want: `${declaring("windows-1252")}€ö`,
  },
  {
    name: "HTML in a value, which declares nothing",
    bytes: Buffer.from("a: <meta charset=latin1>ö"),
    want: "a: <meta charset=latin1>ö",
  },
  { name: "an unknown encoding", bytes: latin(`${declaring("IBM1047")}\nö`), want: refusal(2) },
  { name: "Windows-1252", bytes: latin("a\r\nb\rKöln"), want: refusal(3) },
  { name: "truncated UTF-16", bytes: latin("\xff\xfea\0b"), want: refusal(1, "UTF-16LE") },
  { name: "UTF-16 without a mark", bytes: utf16("a"), want: refusal(1) },
  { name: "gzip", bytes: gzipSync("a"), want: "f: is compressed; unpack it with gunzip" },
  { name: "bzip2", bytes: latin("BZh91AY\xff"), want: "f: is compressed; unpack it with bunzip2" },
  { name: "text that begins like bzip2", bytes: latin("BZh"), want: "BZh" },
])("$name", ({ bytes, want }) => expect(read(bytes)).toBe(want));

test("the PVFS2 check sees a byte order mark, which pvfs2-server cannot read", () => {
  expect(read(Buffer.from("\uFEFF<Defaults>"), PVFS2_CONF_TEXT)).toBe("\uFEFF<Defaults>");
});

// Each text of `values` has its first invalid value on the second line
describe.each([
  {
    name: "XML",
    format: XML_TEXT,
    comments: ["<!-- ö\nö --><a/>"],
    values: ['<!-- ö\n--><a b="ö"/><!-- -->'],
  },
  {
    name: "crm text",
    format: CRM_TEXT,
    comments: ["#ö\nnode a # ö", "node a \\\n # ö\n attributes b=c"],
    values: [
      '# ö\nnode a description="b # ö"',
      "node a \\\n description=b#ö",
      "\n# crm configure node a description=ö",
      'xml <node id="a" \\\n description="ö"/>',
    ],
  },
  {
    name: "YAML",
    format: YAML_TEXT,
    comments: ["#ö\na: b # ö", "a: | # ö\n  b\n# ö", "a: [b, # ö\n c]", "a: b\r# ö\r"],
    values: ['# ö\na: "b # ö"', "\na: b#ö", "a: |\n  # ö", "a: |\n  ö", "\nö: a", "# a\rb: ö"],
  },
  {
    name: "PVFS2",
    format: PVFS2_CONF_TEXT,
    comments: ["# ö\nName a # ö"],
    values: ["# ö\nName ö", '\nName "a # ö"'],
  },
  { name: "ha.cf", format: HASH_COMMENTS, comments: ["#ö\nnode a#ö"], values: ["#ö\nnode ö"] },
  { name: "authkeys", format: COMMENT_LINES, comments: [" # ö"], values: ["#ö\n1 sha1 a #ö"] },
  { name: "sbd", format: SHELL_COMMENTS, comments: ["#ö\nA=b # ö"], values: ["#ö\nA=b#ö"] },
])("an invalid byte in $name", ({ format, comments, values }) => {
  test.each(comments)("is harmless in the comment of %j", (text) => {
    expect(read(latin(text), format)).toBe(text.replaceAll("ö", "\uFFFD"));
  });

  test.each(values)("is refused in the value of %j", (text) => {
    expect(read(latin(text), format)).toBe(refusal(2));
  });
});
