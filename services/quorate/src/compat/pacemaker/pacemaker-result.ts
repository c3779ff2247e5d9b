/**
 * Builds the `<pacemaker-result>` XML document of Pacemaker's tools, which ends with a status
 * element. Pure.
 */
import { type XmlElement, makeElement, serializeXml } from "@quorate/cib";
import { PACEMAKER_VERSION } from "@quorate/ocf";

/**
 * The version of Pacemaker's XML output API that this output follows. Pacemaker 2.1.5 uses this
 * version.
 */
const API_VERSION = "2.25";

const MESSAGES: Readonly<Record<number, string>> = {
  0: "OK",
  1: "Error occurred",
  3: "Unimplemented",
  64: "Incorrect usage",
  78: "Invalid configuration",
  105: "No such object",
  110: "Requested item has expired",
  111: "Requested item is not yet in effect",
};

export function pacemakerResult(request: string, content: readonly XmlElement[], exit = 0): string {
  const status = { code: String(exit), message: MESSAGES[exit] ?? "Error occurred" };
  const result = makeElement("pacemaker-result", { "api-version": API_VERSION, request }, [
    ...content,
    makeElement("status", status),
  ]);
  return serializeXml(result, { indent: true });
}

/** Builds the older document of `crm_mon --as-xml`, which has no status element. */
export function legacyMonResult(content: readonly XmlElement[]): string {
  const root = makeElement("crm_mon", { version: PACEMAKER_VERSION }, content);
  return serializeXml(root, { indent: true });
}

/**
 * Builds a result from XML that is already serialised. Use this for nested elements with text,
 * which `XmlElement` cannot hold.
 */
export function pacemakerRaw(request: string, lines: readonly string[], exit = 0): string {
  const content = lines.map((line) => `  ${line}\n`).join("");
  return pacemakerResult(request, [], exit).replace("\n", () => `\n${content}`);
}

/** Returns the start tag of an element. */
export function startTag(name: string, attributes: Readonly<Record<string, string>> = {}): string {
  return `${serializeXml(makeElement(name, attributes)).slice(0, -2)}>`;
}

export function textElement({ name, attributes = {}, text }: TextElement): string {
  return `${startTag(name, attributes)}${escapeText(text)}</${name}>`;
}

export interface TextElement {
  readonly name: string;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly text: string;
}

/**
 * Builds a result whose items contain text, such as `<list name="..."><item
 * name="resource">web</item></list>`.
 */
export function pacemakerTexts(
  request: string,
  list: XmlElement,
  items: readonly TextElement[],
): string {
  const inner = items.map((item) => `    ${textElement(item)}`);
  const empty = `  ${serializeXml(list)}`;
  const full = [`${empty.slice(0, -2)}>`, ...inner, `  </${list.name}>`].join("\n");
  return pacemakerResult(request, [list]).replace(empty, () => (items.length === 0 ? empty : full));
}

function escapeText(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
