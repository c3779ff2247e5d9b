/**
 * Finds the element and attribute in which a parse error occurred, because the parser reports only
 * what it expected. Rescans the start tag that contains the error position.
 */

export interface TagContext {
  /** The element as `<node id="1">`, or `<node>` if it has no id. */
  readonly element: string;
  /** The current or most recently read attribute, or null if there is none yet. */
  readonly attribute: AttributeContext | null;
}

export interface AttributeContext {
  readonly name: string;
  /** Offset of the attribute's name. */
  readonly at: number;
  /** Offset after the part of the attribute that could be read. */
  readonly end: number;
  readonly value: "none" | "unquoted" | "unclosed" | "complete";
}

/** An error message and its offset in the text. */
export interface XmlProblem {
  readonly at: number;
  readonly message: string;
}

const SPACE = /[ \t\r\n]*/y;
const NAME = /[^ \t\r\n=<>/"']+/y;
const ID_MAX = 100;

/**
 * Returns the element and attribute at offset `index`, or null if that is not inside a start tag.
 */
function contextAt(text: string, index: number): TagContext | null {
  const start = index === 0 ? -1 : text.lastIndexOf("<", index - 1);
  const name = start < 0 ? "" : take(NAME, text, start + 1);
  if (name === "" || /^[!?]/.test(name)) return null;
  let at = start + 1 + name.length;
  let id = "";
  let attribute: AttributeContext | null = null;
  while (at < index) {
    const from = at + take(SPACE, text, at).length;
    const next = from >= index ? null : readAttribute(text, from);
    if (next === null) break;
    attribute = next.attribute;
    if (attribute.value !== "complete") break;
    if (attribute.name === "id") id = next.text;
    at = attribute.end;
  }
  const inside = attribute !== null && attribute.value !== "complete";
  if (!inside && text.slice(at, index).includes(">")) return null;
  return {
    element: id === "" || id.length > ID_MAX ? `<${name}>` : `<${name} id="${id}">`,
    attribute,
  };
}

function readAttribute(
  text: string,
  at: number,
): { readonly attribute: AttributeContext; readonly text: string } | null {
  const name = take(NAME, text, at);
  if (name === "") return null;
  const equals = at + name.length + take(SPACE, text, at + name.length).length;
  if (text[equals] !== "=")
    return { attribute: { name, at, end: equals, value: "none" }, text: "" };
  const open = equals + 1 + take(SPACE, text, equals + 1).length;
  const quote = text[open];
  if (quote !== '"' && quote !== "'")
    return { attribute: { name, at, end: open, value: "unquoted" }, text: "" };
  const close = text.indexOf(quote, open + 1);
  const inside = text.slice(open + 1, close < 0 ? text.length : close);
  // An attribute value cannot contain `<`. If the value seems to contain `<`, its closing quote is
  // missing, and the quote that was found belongs to a later attribute
  const isComplete = close >= 0 && !inside.includes("<");
  const end = close < 0 ? text.length : close + 1;
  return {
    attribute: { name, at, end, value: isComplete ? "complete" : "unclosed" },
    text: inside,
  };
}

function take(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}

/** Adds the affected element and attribute to the parser's message. */
export function describeProblem(text: string, index: number, parserMessage: string): XmlProblem {
  const context = contextAt(text, index);
  if (context === null) return { at: index, message: parserMessage };
  const { element, attribute } = context;
  const found =
    index < text.length ? JSON.stringify(text.charAt(index)) : "the end of the document";
  const isUnfinished = parserMessage.startsWith("Unclosed start tag");
  if (attribute === null) {
    const message = isUnfinished
      ? `expected an attribute, "/" or ">" in ${element}, found ${found}`
      : `${parserMessage} in ${element}`;
    return { at: index, message };
  }
  const named = `attribute ${attribute.name} of ${element}`;
  const problem = attributeProblem(text, index, { attribute, named, parserMessage });
  if (problem !== null) return problem;
  if (!isUnfinished) return { at: index, message: `${parserMessage} in ${named}` };
  return { at: index, message: `expected a space, "/" or ">" after ${named}, found ${found}` };
}

interface AttributeProblem {
  readonly attribute: AttributeContext;
  readonly named: string;
  readonly parserMessage: string;
}

/** Describes common attribute mistakes in plain words, at the attribute's position. */
function attributeProblem(
  text: string,
  index: number,
  { attribute, named, parserMessage }: AttributeProblem,
): XmlProblem | null {
  const { name, at, value } = attribute;
  if (value === "none") return { at, message: `${named} has no value: expected ${name}="..."` };
  if (value === "unquoted")
    return { at, message: `${named} has a value without quotes: expected ${name}="..."` };
  if (parserMessage.startsWith("Duplicate attribute"))
    return { at, message: `${named} is given twice` };
  if (value === "complete") return null;
  // If the value contains a `>` before the `<`, the `<` most likely starts the next tag
  const isStray = text[index] === "<" && !text.slice(at, index).includes(">");
  if (isStray)
    return { at: index, message: `"<" is not allowed in the value of ${named}: write &lt;` };
  const isOpen =
    text[index] === "<" || /^(?:Unclosed attribute|Missing end quote)/.test(parserMessage);
  return isOpen ? { at, message: `the value of ${named} has no closing quote` } : null;
}
