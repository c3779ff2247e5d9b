/**
 * CIB mutations for the fuzzer, at the level of bytes, characters, elements or attributes. The same
 * seed always gives the same mutation.
 */
import type { XmlElement } from "@quorate/cib";
import { parseXml, serializeXml } from "@quorate/cib";
import type { Prng } from "@quorate/core";
import { mutateStructure } from "./mutate-structure.ts";

/** Edge-case values that replace random attribute values. */
const VALUES = [
  "",
  " ",
  "0",
  "-1",
  "1",
  "99999999999999999999",
  "-INFINITY",
  "INFINITY",
  "+INFINITY",
  "infinity",
  "NaN",
  "1e9",
  "0x10",
  "true",
  "TRUE",
  "yes",
  "PT5S",
  "P1Y",
  "10min",
  "-5s",
  "5 s",
  "#default",
  "default",
  "%0",
  "(",
  "[",
  "*",
  "!.*",
  "^(a+)+$",
  "__proto__",
  "constructor",
  "Promoted",
  "Stopped",
  "Unpromoted",
  "node1",
  "#uname",
  "é",
  "a:1",
  "a:99999999",
  "2005-01-01",
  "9999-99-99",
  "@",
  "red",
  ",",
  ";",
];
const NAMES = [
  "id",
  "name",
  "value",
  "score",
  "rsc",
  "with-rsc",
  "first",
  "then",
  "node",
  "role",
  "operation",
  "interval",
  "call-id",
  "rc-code",
  "op-status",
  "clone-max",
  "crm_feature_set",
  "__proto__",
];
const CHARACTERS = [
  "<",
  ">",
  "/",
  '"',
  "'",
  "&",
  "=",
  " ",
  "\n",
  "\0",
  "é",
  "\u{1f600}",
  "a",
  "0",
  "-",
  "]]>",
  "<!--",
  "&#0;",
  "&lt;",
  "<?x?>",
  '<!DOCTYPE x [<!ENTITY e "e">]>',
];

const BYTE_MARKS = [
  [0xef, 0xbb, 0xbf],
  [0xff, 0xfe],
  [0xfe, 0xff],
  [0],
  [0xc3],
  [0xf0, 0x9f],
  [0xed, 0xa0, 0x80],
  [0xc0, 0x80],
  [0x1f, 0x8b, 8],
];
const ENCODINGS = ["UTF-16", "ISO-8859-1", "UTF-7", "EBCDIC-CP-US", "utf-8", "x"];

/** Applies a random kind of mutation. The input need not be valid XML. */
export function mutate(text: string, prng: Prng): string {
  const way = prng.below(8);
  if (way === 0) return mutateBytes(text, prng);
  const parsed = way < 3 ? null : parseXml(text);
  return parsed?.ok === true ? mutateTree(parsed.value, prng) : mutateText(text, prng);
}

/** Simulates a file that is truncated, contains invalid bytes, or declares the wrong encoding. */
function mutateBytes(text: string, prng: Prng): string {
  const bytes = Buffer.from(
    prng.below(3) === 0
      ? `<?xml version="1.0" encoding="${ENCODINGS[prng.below(ENCODINGS.length)]!}"?>${text}`
      : text,
  );
  const at = prng.below(3) === 0 ? 0 : prng.below(bytes.length + 1);
  switch (prng.below(4)) {
    case 0:
      return bytes.subarray(0, at).toString();
    case 1:
      return bytes.toString("latin1");
    case 2:
      return bytes.subarray(0, 200_000).toString("utf16le");
    default:
      return Buffer.concat([
        bytes.subarray(0, at),
        Buffer.from(BYTE_MARKS[prng.below(BYTE_MARKS.length)]!),
        bytes.subarray(at + prng.below(3)),
      ]).toString();
  }
}

/** Inserts, deletes, repeats or replaces a few characters. */
function mutateText(text: string, prng: Prng): string {
  let mutated = text;
  for (let times = 1 + prng.below(4); times > 0; times--) {
    const at = prng.below(mutated.length + 1);
    const length = prng.below(3) === 0 ? prng.below(200) : prng.below(3);
    const piece =
      prng.below(4) === 0
        ? mutated.slice(at, at + length).repeat(2)
        : prng.below(2) === 0
          ? CHARACTERS[prng.below(CHARACTERS.length)]!
          : "";
    mutated = mutated.slice(0, at) + piece + mutated.slice(at + length);
  }
  return mutated;
}

/** A mutation is discarded if the document would exceed this number of elements. */
const SIZE_MAX = 30_000;

/**
 * Deletes, duplicates, moves or renames a few elements or attributes, or gives them odd values.
 * Half of the results have validate-with="none", so that schema violations reach the scheduler.
 */
export function mutateTree(root: XmlElement, prng: Prng): string {
  let mutated =
    prng.below(2) === 0
      ? root
      : { ...root, attributes: { ...root.attributes, "validate-with": "none" } };
  for (let times = 1 + prng.below(6); times > 0; times--) {
    const next =
      prng.below(3) === 0
        ? mutateStructure(mutated, prng)
        : mutateOne(mutated, prng, countElements(mutated));
    if (countElements(next) <= SIZE_MAX) mutated = next;
  }
  return serializeXml(mutated);
}

/** Mutates one element, chosen uniformly from the tree. */
function mutateOne(element: XmlElement, prng: Prng, size: number): XmlElement {
  let left = prng.below(size);
  if (left === 0) return mutateElement(element, prng);
  left -= 1;
  for (const [at, child] of element.children.entries()) {
    const below = countElements(child);
    if (left < below) return { ...element, children: mutateChild(element.children, at, prng) };
    left -= below;
  }
  return element;
}

function mutateChild(
  children: readonly XmlElement[],
  at: number,
  prng: Prng,
): readonly XmlElement[] {
  const child = children[at]!;
  const other = children[prng.below(children.length)]!;
  switch (prng.below(12)) {
    case 0:
      return children.toSpliced(at, 1);
    case 1:
      return children.toSpliced(at, 0, child);
    case 2:
      return children.toSpliced(at, 1, other);
    case 3:
      return children.toSpliced(at, 1).toSpliced(prng.below(children.length), 0, child);
    case 4:
      return children.with(at, { ...child, children: [...child.children, other] });
    case 5:
      return children.with(at, { ...child, children: [child] });
    default:
      return children.with(at, mutateOne(child, prng, countElements(child)));
  }
}

function mutateElement(element: XmlElement, prng: Prng): XmlElement {
  const names = Object.keys(element.attributes);
  const name =
    names.length === 0 || prng.below(6) === 0
      ? NAMES[prng.below(NAMES.length)]!
      : names[prng.below(names.length)]!;
  const own = Object.values(element.attributes);
  const value =
    own.length > 0 && prng.below(4) === 0
      ? own[prng.below(own.length)]!
      : VALUES[prng.below(VALUES.length)]!;
  const attributes = new Map(Object.entries(element.attributes));
  if (prng.below(4) === 0) attributes.delete(name);
  else attributes.set(name, value);
  return { ...element, attributes: Object.fromEntries(attributes) };
}

function countElements(element: XmlElement): number {
  return element.children.reduce((sum, child) => sum + countElements(child), 1);
}
