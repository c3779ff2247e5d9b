/** Parses `rule [$id=ID] [role=ROLE] [SCORE:] EXPRESSION [and|or EXPRESSION ...]`. */
import type { XmlElement } from "@quorate/cib";
import { elementAt } from "./element-with-source-position.ts";
import { readScore } from "./score.ts";
import type { WordReader } from "./word-reader.ts";

const COMPARISONS: readonly string[] = ["lt", "gt", "lte", "gte", "eq", "ne"];
const TYPES: readonly string[] = ["string", "number", "integer", "version"];
const DATE_OPERATIONS: Readonly<Record<string, string>> = {
  lt: "lt",
  gt: "gt",
  in: "in_range",
  in_range: "in_range",
  spec: "date_spec",
  date_spec: "date_spec",
};
const DATE_PARTS =
  /^(years|months|weeks|days|hours|minutes|seconds|monthdays|weekdays|yeardays|yearsdays|weekyears|moon)=(.*)$/i;

export function readRules(words: WordReader): XmlElement[] {
  const rules: XmlElement[] = [];
  for (let place = words.place(); words.takeWord("rule"); place = words.place()) {
    rules.push({ ...readRule(words), place });
  }
  return rules;
}

function readRule(words: WordReader): XmlElement {
  const place = words.place();
  const attributes: Record<string, string> = {};
  for (;;) {
    const [option, value] = words.takeMatch(/^\$?(id-ref|id|role)=(.+)$/i) ?? [];
    if (option === undefined || value === undefined) break;
    attributes[option.toLowerCase()] = value;
  }
  if (attributes["id-ref"] !== undefined) return elementAt("rule", { attributes, place });
  const [given] = words.takeMatch(/^([^:=]+):$/) ?? ["inf"];
  const score = readScore(given ?? "");
  if (score === null) attributes["score-attribute"] = given ?? "";
  else attributes["score"] = score;
  const expressions = [readExpression(words)];
  let operator: string | null = null;
  for (;;) {
    const next = words.peek()?.text.toLowerCase();
    if (next !== "and" && next !== "or") break;
    if (operator !== null && next !== operator) {
      words.fail(`"${operator}" (one rule cannot mix "and" and "or"; write two rules)`);
    }
    operator = next;
    words.take(next);
    expressions.push(readExpression(words));
  }
  if (operator === "or") attributes["boolean-op"] = "or";
  return elementAt("rule", { attributes, children: expressions, place });
}

function readExpression(words: WordReader): XmlElement {
  const place = words.place();
  if (words.takeWord("date")) return { ...readDate(words), place };
  const [unary] = words.takeMatch(/^(defined|not_defined)$/i) ?? [];
  const expected = "a node attribute such as #uname, or date, defined, not_defined";
  if (words.peek()?.text.includes("=") === true) words.fail(expected);
  const name = words.take(expected).text;
  if (unary !== undefined) {
    const attributes = { attribute: name, operation: unary.toLowerCase() };
    return elementAt("expression", { attributes, place });
  }
  const [type = "", operation = ""] =
    /^(?:(.*):)?([^:]*)$/.exec(words.peek()?.text ?? "")?.slice(1) ?? [];
  const isKnown = COMPARISONS.includes(operation.toLowerCase());
  if (!isKnown || !(type === "" || TYPES.includes(type.toLowerCase()))) {
    words.fail(`a comparison (${COMPARISONS.join(", ")}) after ${name}`, COMPARISONS);
  }
  words.take("a comparison");
  const given = words.take(`a value to compare ${name} with`).text;
  const [, source, inner] = /^(literal|param|meta)\{(.+)\}$/.exec(given) ?? [];
  const attributes = {
    attribute: name,
    operation: operation.toLowerCase(),
    value: inner ?? given,
    type: type === "" ? null : type.toLowerCase(),
    "value-source": source,
  };
  return elementAt("expression", { attributes, place });
}

function readDate(words: WordReader): XmlElement {
  const place = words.place();
  const known = Object.keys(DATE_OPERATIONS);
  const word = words.peek()?.text.toLowerCase() ?? "";
  const operation = Object.hasOwn(DATE_OPERATIONS, word) ? DATE_OPERATIONS[word] : undefined;
  if (operation === undefined) return words.fail("lt, gt, in or spec after date", known);
  words.take("lt, gt, in or spec");
  if (operation === "lt" || operation === "gt") {
    const time = words.take("a date such as 2030-12-31").text;
    const attributes = { operation, [operation === "lt" ? "end" : "start"]: time };
    return elementAt("date_expression", { attributes, place });
  }
  const range: Record<string, string> = {};
  const parts: Record<string, string> = {};
  for (;;) {
    const [name = "", value = ""] =
      (operation === "in_range" ? words.takeMatch(/^(start|end)=(.+)$/i) : null) ??
      words.takeMatch(DATE_PARTS) ??
      [];
    if (name === "") break;
    const isLimit = /^(?:start|end)$/i.test(name);
    (isLimit ? range : parts)[name.toLowerCase()] = value;
  }
  const count = Object.keys(range).length + Object.keys(parts).length;
  if (count === 0) {
    words.fail(operation === "in_range" ? "start=DATE end=DATE" : "date fields such as hours=9-16");
  }
  const inner = operation === "in_range" ? "duration" : "date_spec";
  const children =
    Object.keys(parts).length === 0 ? [] : [elementAt(inner, { attributes: parts, place })];
  return elementAt("date_expression", { attributes: { operation, ...range }, children, place });
}
