/**
 * Says in which element and attribute an ill-formed text goes wrong: the parser tells only what it
 * expected. It looks at the one start tag that holds the place, from its beginning.
 */

export interface TagContext {
  /** `<node id="1">`, or without an id `<node>`. */
  readonly element: string;
  /** The attribute that was read last, or is being read; null: none yet. */
  readonly attribute: AttributeContext | null;
}

export interface AttributeContext {
  readonly name: string;
  /** Index of its name. */
  readonly at: number;
  /** Index behind it, as far as it was read. */
  readonly end: number;
  readonly value: "none" | "unquoted" | "unclosed" | "complete";
}

/** What went wrong, and the index where. */
export interface XmlProblem {
  readonly at: number;
  readonly message: string;
}

const SPACE = /[ \t\r\n]*/y;
const NAME = /[^ \t\r\n=<>/"']+/y;
const ID_MAX = 100;

/** Null when the place is in no start tag. */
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
  // No value holds a `<`: its own closing quote is missing, and the one that was found is the next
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

/** The parser's words, with the element and the attribute that they are about. */
export function describeProblem(text: string, index: number, said: string): XmlProblem {
  const context = contextAt(text, index);
  if (context === null) return { at: index, message: said };
  const { element, attribute } = context;
  const found =
    index < text.length ? JSON.stringify(text.charAt(index)) : "the end of the document";
  const isUnfinished = said.startsWith("Unclosed start tag");
  if (attribute === null) {
    const message = isUnfinished
      ? `expected an attribute, "/" or ">" in ${element}, found ${found}`
      : `${said} in ${element}`;
    return { at: index, message };
  }
  const named = `attribute ${attribute.name} of ${element}`;
  const problem = attributeProblem(text, index, { attribute, named, said });
  if (problem !== null) return problem;
  if (!isUnfinished) return { at: index, message: `${said} in ${named}` };
  return { at: index, message: `expected a blank, "/" or ">" after ${named}, found ${found}` };
}

interface AttributeProblem {
  readonly attribute: AttributeContext;
  readonly named: string;
  readonly said: string;
}

/** The usual slips, in plain words and with the place of the attribute. */
function attributeProblem(
  text: string,
  index: number,
  { attribute, named, said }: AttributeProblem,
): XmlProblem | null {
  const { name, at, value } = attribute;
  if (value === "none") return { at, message: `${named} has no value: expected ${name}="..."` };
  if (value === "unquoted")
    return { at, message: `${named} has a value without quotes: expected ${name}="..."` };
  if (said.startsWith("Duplicate attribute")) return { at, message: `${named} is given twice` };
  if (value === "complete") return null;
  // Behind the end of a tag the `<` is most likely that of the next one
  const isStray = text[index] === "<" && !text.slice(at, index).includes(">");
  if (isStray)
    return { at: index, message: `"<" is not allowed in the value of ${named}: write &lt;` };
  const isOpen = text[index] === "<" || /^(?:Unclosed attribute|Missing end quote)/.test(said);
  return isOpen ? { at, message: `the value of ${named} has no closing quote` } : null;
}
