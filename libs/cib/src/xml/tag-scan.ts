/**
 * A fast scan of a text's tags that finds the nesting depth, the node count and mismatched tags.
 * The scan runs before the recursive parser, which would overflow the stack on a very deep
 * document. The scan also helps to explain parse errors. Nothing else is checked, so a text without
 * findings may still be ill-formed.
 */
import type { Issue, Place } from "@quorate/core";

export interface TagScan {
  /** Deepest nesting of elements. */
  readonly depth: number;
  /** Total number of elements and attributes. */
  readonly size: number;
  /** Offset of the last tag scanned. If a limit was exceeded, this is the tag that exceeded it. */
  readonly last: number;
  /** Unmatched tags in document order, at most `FINDINGS_MAX`. */
  readonly findings: readonly TagFinding[];
}

export interface TagFinding {
  /** Index of the `<` (or of the end of the text) in UTF-16 units. */
  readonly at: number;
  readonly path: string;
  readonly message: string;
}

export interface TagScanLimits {
  readonly depthMax: number;
  readonly sizeMax: number;
}

const FINDINGS_MAX = 20;

interface OpenTag {
  readonly name: string;
  readonly at: number;
  /** Offset after the start tag. */
  readonly end: number;
}

interface Scan {
  readonly text: string;
  readonly open: OpenTag[];
  readonly findings: TagFinding[];
  depth: number;
  size: number;
  last: number;
}

/** Stops as soon as a limit is exceeded, and returns the counts reached so far. */
export function scanTags(text: string, limits: TagScanLimits): TagScan {
  const scan: Scan = { text, open: [], findings: [], depth: 0, size: 0, last: 0 };
  let at = text.indexOf("<");
  while (
    at >= 0 &&
    scan.depth <= limits.depthMax &&
    scan.size <= limits.sizeMax &&
    scan.findings.length < FINDINGS_MAX
  ) {
    scan.last = at;
    const next = passMarkup(scan, at);
    if (next < 0) return scan;
    at = text.indexOf("<", next);
  }
  if (at < 0) reportUnclosed(scan);
  return scan;
}

/**
 * Returns the 1-based line and column (in UTF-16 code units) of an offset. Lines end with a line
 * feed, as XML normalizes them.
 */
export function placeAt(text: string, index: number): Place {
  let line = 1;
  let start = 0;
  for (let feed = text.indexOf("\n"); feed >= 0 && feed < index; feed = text.indexOf("\n", start)) {
    line += 1;
    start = feed + 1;
  }
  return { line, column: index - start + 1 };
}

export function tagIssues(text: string, findings: readonly TagFinding[]): Issue[] {
  return findings.map(({ at, path, message }) => ({
    severity: "error",
    path,
    place: placeAt(text, at),
    message,
  }));
}

/**
 * Scans the markup that starts with the `<` at offset `at`. Returns the offset after the markup, or
 * -1 if the markup is unterminated (the parser reports that error).
 */
function passMarkup(scan: Scan, at: number): number {
  const { text } = scan;
  if (text.startsWith("<!--", at)) return offsetAfter(text, "-->", at + 4);
  if (text.startsWith("<![CDATA[", at)) return offsetAfter(text, "]]>", at + 9);
  if (text.startsWith("<?", at)) return offsetAfter(text, "?>", at + 2);
  if (text.startsWith("<!", at)) return offsetAfterDoctype(text, at);
  if (text.startsWith("</", at)) return passEndTag(scan, at);
  return passStartTag(scan, at);
}

function offsetAfter(text: string, mark: string, from: number): number {
  const found = text.indexOf(mark, from);
  return found < 0 ? -1 : found + mark.length;
}

/**
 * Finds the end of a DOCTYPE in the same way as the parser: quoted identifiers are skipped, and an
 * internal subset ends at the first `]` followed by `>`.
 */
function offsetAfterDoctype(text: string, at: number): number {
  for (let index = at; index < text.length; index += 1) {
    const char = text.charAt(index);
    if (char === ">") return index + 1;
    if (char === '"' || char === "'") {
      index = text.indexOf(char, index + 1);
      if (index < 0) return -1;
    }
    if (char !== "[") continue;
    const close = /\][\x20\t\r\n]*>/g;
    close.lastIndex = index;
    return close.test(text) ? close.lastIndex : -1;
  }
  return -1;
}

function passStartTag(scan: Scan, at: number): number {
  const { text } = scan;
  let end = at + 1;
  for (; end < text.length; end += 1) {
    const char = text.charCodeAt(end);
    if (char === 0x3e) break;
    if (char !== 0x22 && char !== 0x27) continue;
    scan.size += 1;
    end = text.indexOf(char === 0x22 ? '"' : "'", end + 1);
    if (end < 0) return -1;
  }
  if (end >= text.length) return -1;
  scan.size += 1;
  if (text.charCodeAt(end - 1) === 0x2f) {
    scan.depth = Math.max(scan.depth, scan.open.length + 1);
    return end + 1;
  }
  scan.open.push({ name: tagName(text, at + 1), at, end: end + 1 });
  scan.depth = Math.max(scan.depth, scan.open.length);
  return end + 1;
}

function passEndTag(scan: Scan, at: number): number {
  const { text, open } = scan;
  const name = tagName(text, at + 2);
  const end = offsetAfter(text, ">", at + 2);
  if (open.at(-1)?.name === name) {
    open.pop();
    return end;
  }
  const partner = open.findLastIndex((tag) => tag.name === name);
  if (partner < 0) {
    scan.findings.push({ at, path: pathOf(scan), message: strayMessage(scan, name) });
    return end;
  }
  // This end tag closes an outer element, so all elements that are still open inside that element
  // lack their end tags.
  scan.findings.push({ at, path: pathOf(scan), message: `${expectation(scan)}, found </${name}>` });
  open.length = partner;
  return end;
}

function strayMessage(scan: Scan, name: string): string {
  if (scan.open.length === 0)
    return `found </${name}> without an open element: expected the end of the document`;
  return `${expectation(scan)}, found </${name}>, which has no start tag`;
}

function expectation(scan: Scan): string {
  const tag = scan.open.at(-1) as OpenTag;
  const place = placeAt(scan.text, tag.at);
  return `expected </${tag.name}> because ${describe(scan, tag)} at ${place.line}:${place.column} is open`;
}

function reportUnclosed(scan: Scan): void {
  if (scan.open.length === 0) return;
  scan.findings.push({
    at: scan.text.length,
    path: pathOf(scan),
    message: `${expectation(scan)}, found the end of the document`,
  });
}

/**
 * Formats a tag for a message, as `<group id="server0">`, or as `<group>` if the id is missing or
 * long.
 */
function describe(scan: Scan, tag: OpenTag): string {
  const id = idOf(scan, tag);
  return id === null ? `<${tag.name}>` : `<${tag.name} id="${id}">`;
}

function idOf(scan: Scan, tag: OpenTag): string | null {
  const found = /\sid\s*=\s*(?:"([^"<]{1,100})"|'([^'<]{1,100})')/.exec(
    scan.text.slice(tag.at, Math.min(tag.end, tag.at + 1000)),
  );
  return found?.[1] ?? found?.[2] ?? null;
}

function pathOf(scan: Scan): string {
  return scan.open
    .map((tag) => `/${tag.name}${idOf(scan, tag) === null ? "" : `[@id="${idOf(scan, tag)}"]`}`)
    .join("");
}

function tagName(text: string, from: number): string {
  let end = from;
  while (end < text.length && !" \t\r\n/>".includes(text.charAt(end))) end += 1;
  return text.slice(from, end);
}
