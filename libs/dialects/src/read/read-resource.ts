/** Parses `primitive`, `rsc_template`, `group`, `clone` and `ms` statements. */
import type { XmlElement } from "@quorate/cib";
import { MEMBER, parseAgentName } from "@quorate/operations";
import { elementAt } from "./element-with-source-position.ts";
import { readOperation } from "./read-operation.ts";
import { readPairSet } from "./read-pairs.ts";
import { StatementError, type WordReader } from "./word-reader.ts";
import type { Word } from "./keywords.ts";

const SETS: Readonly<Record<string, string>> = {
  params: "instance_attributes",
  meta: "meta_attributes",
  utilization: "utilization",
};

export function readId(words: WordReader, what: string): string {
  const word = words.peek();
  if (word === null || /[=:\s]|^$/.test(word.text)) words.fail(`an id for the ${what}`);
  return words.take(`an id for the ${what}`).text;
}

/** Parses the tokens after `primitive` or `rsc_template`. */
export function readPrimitive(words: WordReader, name: "primitive" | "template"): XmlElement {
  const place = words.place();
  const id = readId(words, name === "template" ? "template" : "resource");
  const [template] = name === "primitive" ? (words.takeMatch(/^@(.+)$/) ?? []) : [];
  const agent = template === undefined ? readAgent(words) : { template };
  const [description] = words.takeMatch(/^description=(.*)$/is) ?? [];
  const parts = readParts(words, ["params", "meta", "utilization", "operations", "op"]);
  const attributes = { id, ...agent, description };
  return elementAt(name, { attributes, children: parts, place });
}

function readAgent(words: WordReader): Readonly<Record<string, string>> {
  const agent = parseAgentName(words.peek()?.text ?? "");
  if (!agent.ok) words.fail(agent.error.expected, agent.error.candidates);
  words.take("an agent");
  return agent.value;
}

/** Parses the tokens after `group`, `clone`, `ms` or `master`. */
export function readContainer(words: WordReader, name: "group" | "clone" | "master"): XmlElement {
  const place = words.place();
  const id = readId(words, name === "group" ? "group" : "clone");
  const members: Word[] = [];
  for (let word = words.peek(); word !== null && isMember(word); word = words.peek()) {
    if (members.some(({ text }) => text === word?.text)) {
      throw new StatementError(`${word.text} is listed twice in ${id}`, word.place);
    }
    members.push(words.take("a resource"));
    if (name !== "group") break;
  }
  if (members.length === 0) words.fail("the id of a resource");
  const [description] = words.takeMatch(/^description=(.*)$/is) ?? [];
  const parts = readParts(words, ["params", "meta"]);
  const inside = members.map((member) => memberOf(member));
  return elementAt(name, {
    attributes: { id, description },
    children: [...parts, ...inside],
    place,
  });
}

function memberOf({ text, place }: Word): XmlElement {
  return elementAt(MEMBER, { attributes: { id: text }, place });
}

function isMember({ text }: Word): boolean {
  return !text.includes("=") && !Object.hasOwn(SETS, text.toLowerCase());
}

/**
 * Parses the clauses whose keywords are in `allowed`. Pairs before the first keyword are
 * parameters.
 */
function readParts(words: WordReader, allowed: readonly string[]): XmlElement[] {
  const parts: XmlElement[] = [];
  const operations: XmlElement[] = [];
  let own: XmlElement | null = null;
  if (/^[^=]+=/.test(words.peek()?.text ?? ""))
    parts.push(readPairSet(words, "instance_attributes"));
  for (let word = words.peek(); word !== null; word = words.peek()) {
    const part = word.text.toLowerCase();
    if (!allowed.includes(part)) words.fail(`NAME=VALUE or one of ${allowed.join(", ")}`, allowed);
    words.take(part);
    if (part === "op") {
      operations.push(readOperation(words));
    } else if (part === "operations") {
      own = readOperationsName(words);
    } else {
      parts.push(readPairSet(words, SETS[part] ?? part));
    }
  }
  if (own === null && operations.length === 0) return parts;
  const place = own?.place ?? operations[0]?.place ?? null;
  const attributes = own?.attributes ?? {};
  return [...parts, elementAt("operations", { attributes, children: operations, place })];
}

function readOperationsName(words: WordReader): XmlElement {
  const place = words.place();
  const [option, id] = words.takeMatch(/^\$(id-ref|id)=(.+)$/i) ?? [];
  if (option === undefined) return words.fail("$id=ID or $id-ref=ID");
  return elementAt("operations", { attributes: { [option.toLowerCase()]: id }, place });
}
