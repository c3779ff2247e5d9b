/**
 * Parses XML text to a tree, as strict XML 1.0 using `@rgrove/parse-xml`. Document type
 * declarations are ignored, so only the five predefined entities exist and nothing external is
 * fetched. Comments and processing instructions are dropped. Text content is an error, because a
 * CIB has none. Length, depth and node count are bounded before parsing. Simple documents take a
 * fast path (fast-path-xml-parser.ts) that is several times faster.
 */
import {
  XmlElement as ParsedElement,
  XmlError,
  XmlText,
  parseXml as parseDocument,
} from "@rgrove/parse-xml";
import type { Issue, Place, Result } from "@quorate/core";
import { err, ok } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { setAttribute } from "./element.ts";
import { readPlainXml } from "./fast-path-xml-parser.ts";
import { describeProblem } from "./parse-error-context.ts";
import { placeAt, scanTags, tagIssues } from "./tag-scan.ts";
import type { TagScan } from "./tag-scan.ts";

export interface XmlLimits {
  /** Maximum text length, in UTF-16 code units. */
  readonly lengthMax: number;
  /** Maximum nesting depth of elements. */
  readonly depthMax: number;
  /** Maximum total number of elements and attributes. */
  readonly sizeMax: number;
}

export const XML_LIMITS: XmlLimits = {
  lengthMax: 64 * 1024 * 1024,
  depthMax: 256,
  sizeMax: 4_000_000,
};

/**
 * Returns the root element, or at least one issue. Issues have a line and column and are in
 * document order.
 */
export function parseXml(
  text: string,
  limits: Partial<XmlLimits> = {},
): Result<XmlElement, Issue[]> {
  const bounds = { ...XML_LIMITS, ...limits };
  if (text.length > bounds.lengthMax)
    return refuse(
      text,
      0,
      `the text has ${text.length} characters; at most ${bounds.lengthMax} are accepted`,
    );
  const start = text.search(/\S/);
  if (start < 0) return refuse(text, 0, "the text is empty: expected an XML document");
  if (!text.startsWith("<", start))
    return refuse(
      text,
      start,
      `expected an XML document, found ${quote(text.slice(start, start + 100))}`,
    );
  // Reject an oversized document before building its tree, which would exhaust memory
  const excess = mayExceed(text, bounds.sizeMax)
    ? exceeded(text, scanTags(text, bounds), bounds)
    : null;
  if (excess !== null) return excess;
  const plain = readPlainXml(text, bounds);
  return plain === null ? parseStrictly(text, bounds) : ok(plain);
}

/** The length of the shortest element or attribute, such as `<a/>`. */
const LENGTH_MIN = 4;

/**
 * Estimates cheaply whether the text may exceed `sizeMax`: every element has a `<` and every
 * attribute an `=`.
 */
function mayExceed(text: string, sizeMax: number): boolean {
  if (text.length <= sizeMax * LENGTH_MIN) return false;
  let count = 0;
  for (const mark of ["<", "="]) {
    for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1))
      if ((count += 1) > sizeMax) return true;
  }
  return false;
}

/** Like `parseXml`, but always uses the full parser instead of the fast path. */
export function parseStrictly(text: string, bounds: XmlLimits): Result<XmlElement, Issue[]> {
  const scan = scanTags(text, bounds);
  const excess = exceeded(text, scan, bounds);
  if (excess !== null) return excess;
  try {
    const { root } = parseDocument(text, { includeOffsets: true });
    if (root === null) return refuse(text, 0, "expected a document element");
    return convert(root, text);
  } catch (error) {
    if (error instanceof XmlError) return err(explain(text, error, scan));
    throw error;
  }
}

function exceeded(
  text: string,
  scan: TagScan,
  bounds: XmlLimits,
): Result<XmlElement, Issue[]> | null {
  if (scan.depth > bounds.depthMax)
    return refuse(text, scan.last, `elements are nested deeper than ${bounds.depthMax} levels`);
  return scan.size > bounds.sizeMax
    ? refuse(text, scan.last, `the text has more than ${bounds.sizeMax} elements and attributes`)
    : null;
}

function refuse(text: string, at: number, message: string): Result<XmlElement, Issue[]> {
  return err([{ severity: "error", path: "", place: placeAt(text, at), message }]);
}

/**
 * Explains a parse error. Mismatched tags are reported from `scan`, which lists all of them. An
 * error that precedes the first mismatched tag is reported with the parser's own message.
 */
function explain(text: string, error: XmlError, scan: TagScan): Issue[] {
  const first = scan.findings[0];
  const at = unitIndex(text, error);
  // If only plain text lies between the parser's error and the first mismatched tag, both are the
  // same error.
  if (first !== undefined && !/[<>&]/.test(text.slice(at, first.at)))
    return tagIssues(text, scan.findings);
  const hint =
    text.includes("<!DOCTYPE") && text.startsWith("&", at)
      ? "; entities of a document type declaration are not read"
      : "";
  const problem = describeProblem(text, at, errorText(error));
  return [
    {
      severity: "error",
      path: "",
      place: placeAt(text, problem.at),
      message: `not well-formed: ${problem.message}${hint}`,
    },
  ];
}

/** Converts the parser's position from code points to UTF-16 code units. */
function unitIndex(text: string, error: XmlError): number {
  let units = 0;
  for (let characters = 0; characters < error.pos && units < text.length; characters += 1) {
    units += (text.codePointAt(units) ?? 0) > 0xffff ? 2 : 1;
  }
  return Math.min(units, text.length);
}

/** The parser's message without its own position and excerpt. */
function errorText(error: XmlError): string {
  return (error.message.split("\n", 1)[0] ?? "").replace(/ \(line \d+, column \d+\)$/, "");
}

/** Converts text offsets to lines and columns in a single forward pass. */
class PlaceReader {
  readonly #text: string;
  #line = 1;
  #start = 0;
  #feed: number;

  constructor(text: string) {
    this.#text = text;
    this.#feed = text.indexOf("\n");
  }

  /** Returns the line and column of a text offset. `index` must not decrease between calls. */
  at(index: number): Place {
    while (this.#feed >= 0 && this.#feed < index) {
      this.#line += 1;
      this.#start = this.#feed + 1;
      this.#feed = this.#text.indexOf("\n", this.#start);
    }
    return { line: this.#line, column: index - this.#start + 1 };
  }
}

function convert(root: ParsedElement, text: string): Result<XmlElement, Issue[]> {
  const places = new PlaceReader(text);
  const issues: Issue[] = [];
  const element = convertElement(root, places, issues, "");
  return issues.length > 0 ? err(issues) : ok(element);
}

const TEXT_ISSUES_MAX = 20;

/**
 * Converts the parser's element to an `XmlElement`. The recursion depth equals the document depth,
 * which `depthMax` limits.
 */
function convertElement(
  parsed: ParsedElement,
  places: PlaceReader,
  issues: Issue[],
  above: string,
): XmlElement {
  const place = places.at(parsed.start);
  const attributes: Record<string, string> = {};
  for (const name of Object.keys(parsed.attributes))
    setAttribute(attributes, name, parsed.attributes[name] ?? "");
  const path = `${above}/${parsed.name}`;
  const children: XmlElement[] = [];
  for (const node of parsed.children) {
    if (node instanceof ParsedElement) children.push(convertElement(node, places, issues, path));
    else if (
      node instanceof XmlText &&
      /[^ \t\r\n]/.test(node.text) &&
      issues.length < TEXT_ISSUES_MAX
    ) {
      const lead = node.text.search(/[^ \t\r\n]/);
      issues.push({
        severity: "error",
        path,
        place: places.at(node.start + lead),
        message: `text is not allowed in <${parsed.name}>: ${quote(node.text)}`,
      });
    }
  }
  return { name: parsed.name, attributes, children, place };
}

function quote(text: string): string {
  const trimmed = text.trim();
  return JSON.stringify(trimmed.length > 40 ? `${trimmed.slice(0, 40)}…` : trimmed);
}
