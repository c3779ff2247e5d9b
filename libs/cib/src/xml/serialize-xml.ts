/** Serializes a tree so that `parseXml` reads back an equal tree. Attributes keep their order. */
import type { XmlElement } from "../types.ts";

export interface SerializeOptions {
  /** One element per line, two spaces per level. By default, everything is on one line. */
  readonly indent?: boolean;
}

/**
 * Characters that are illegal in XML (a NUL in an agent's output, a lone surrogate) become U+FFFD.
 */
export function serializeXml(element: XmlElement, options: SerializeOptions = {}): string {
  return options.indent === true ? `${write(element, "\n")}\n` : write(element, "");
}

/**
 * `lead` is the line feed and indentation of this element's own tags, or "" for single-line output.
 */
function write(element: XmlElement, lead: string): string {
  let text = `<${element.name}`;
  for (const name of Object.keys(element.attributes))
    text += ` ${name}="${escapeAttribute(element.attributes[name] ?? "")}"`;
  if (element.children.length === 0) return `${text}/>`;
  text += ">";
  const below = lead === "" ? "" : `${lead}  `;
  // Joining makes one flat string. Appending would keep every fragment in memory until the end
  text += element.children.map((inner) => below + write(inner, below)).join("");
  return `${text}${lead}</${element.name}>`;
}

/**
 * Matches printable ASCII except `&<>"`. Most values match, and testing for a match is much faster
 * than escaping the value.
 */
const PLAIN = /^[ !#-%'-;=?-~]*$/;
const SPECIAL = /[&<>"\t\n\r]|[^ -\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu;

const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  // Unless they are escaped, tabs and line breaks in an attribute value are parsed as spaces.
  "\t": "&#9;",
  "\n": "&#10;",
  "\r": "&#13;",
};

function escapeAttribute(value: string): string {
  return PLAIN.test(value) ? value : value.replace(SPECIAL, (char) => ESCAPES[char] ?? "\u{FFFD}");
}
