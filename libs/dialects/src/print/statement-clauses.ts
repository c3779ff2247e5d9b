/** Prints the clauses that several statement types share: nvpair sets, rules and resource sets. */
import { type XmlElement, attribute, children, parseBoolean } from "@quorate/cib";
import { SET_MARK } from "../read/read-resource-sets.ts";
import { scoreWord } from "../read/score.ts";
import { pairWord, quoted } from "./statement-layout.ts";

/**
 * Prints `$id-ref=ID` if the element is a reference. Prints `$id=ID` if other elements refer to
 * this element (its id is in `referenced`).
 */
export function idWords(element: XmlElement, referenced: ReadonlySet<string>): string[] {
  const [reference, id] = [attribute(element, "id-ref"), attribute(element, "id")];
  if (reference !== null) return [`$id-ref=${quoted(reference)}`];
  return id !== null && referenced.has(id) ? [`$id=${quoted(id)}`] : [];
}

/** Prints a set such as `params ip=10.0.0.1`. An empty set prints nothing. */
export function pairSetWords(
  keyword: string,
  set: XmlElement,
  referenced: ReadonlySet<string>,
): string[] {
  const ids = idWords(set, referenced);
  const score = attribute(set, "score");
  if (set.children.length === 0 && ids.length === 0 && score === null) return [];
  const scores = score === null ? [] : [`${scoreWord(score)}:`];
  const rules = children(set, "rule").flatMap((rule) => ruleWords(rule, referenced));
  return [keyword, ...ids, ...scores, ...rules, ...pairWords(set, referenced)];
}

export function pairWords(set: XmlElement, referenced: ReadonlySet<string>): string[] {
  return children(set, "nvpair").map((pair) => {
    const [reference, id] = [attribute(pair, "id-ref"), attribute(pair, "id") ?? ""];
    const name = attribute(pair, "name");
    if (reference !== null) return quoted(`@${reference}${name === null ? "" : `:${name}`}`);
    const word = pairWord(name ?? "", attribute(pair, "value") ?? "");
    return referenced.has(id) ? `$${id}:${word}` : word;
  });
}

export function ruleWords(rule: XmlElement, referenced: ReadonlySet<string>): string[] {
  const ids = idWords(rule, referenced);
  if (attribute(rule, "id-ref") !== null) return ["rule", ...ids];
  const role = attribute(rule, "role");
  const by = attribute(rule, "score-attribute");
  const score = by ?? scoreWord(attribute(rule, "score") ?? "");
  const operator = attribute(rule, "boolean-op") ?? "and";
  const expressions = rule.children.flatMap((expression, at) => [
    ...(at === 0 ? [] : [operator]),
    ...expressionWords(expression),
  ]);
  return [
    "rule",
    ...ids,
    ...(role === null ? [] : [`$role=${quoted(role)}`]),
    `${score}:`,
    ...expressions,
  ];
}

function expressionWords(expression: XmlElement): string[] {
  const of = (name: string): string => attribute(expression, name) ?? "";
  const operation = of("operation");
  if (expression.name === "date_expression") return ["date", ...dateWords(expression, operation)];
  const name = quoted(of("attribute"));
  if (operation === "defined" || operation === "not_defined") return [operation, name];
  const type = attribute(expression, "type");
  const source = attribute(expression, "value-source");
  const value = source === null ? of("value") : `${source}{${of("value")}}`;
  return [name, type === null ? operation : `${type}:${operation}`, quoted(value)];
}

function dateWords(expression: XmlElement, operation: string): string[] {
  const limits = ["start", "end"].flatMap((name) => {
    const value = attribute(expression, name);
    return value === null ? [] : [{ name, value }];
  });
  if (operation === "lt" || operation === "gt") {
    return [operation, ...limits.map(({ value }) => quoted(value))];
  }
  const parts = expression.children.flatMap((inner) =>
    Object.entries(inner.attributes)
      .filter(([name]) => name !== "id")
      .map(([name, value]) => pairWord(name, value)),
  );
  const range = limits.map(({ name, value }) => pairWord(name, value));
  return [operation === "date_spec" ? "spec" : "in", ...range, ...parts];
}

/**
 * Prints resource sets such as `a ( b c )`. `kind` names the set attribute (role or action) whose
 * value is printed after the colon, as in `a:start`.
 */
export function resourceSetWords(
  sets: readonly XmlElement[],
  { kind, pairCount }: { readonly kind: "role" | "action"; readonly pairCount: number },
): string[] {
  const words = sets.flatMap((set, at) => {
    const qualifier = attribute(set, kind);
    const members = children(set, "resource_ref").map((reference) => {
      const id = quoted(attribute(reference, "id") ?? "");
      return qualifier === null ? id : `${id}:${qualifier}`;
    });
    const isFree = parseBoolean(attribute(set, "sequential")) === false;
    const isAny = parseBoolean(attribute(set, "require-all")) === false;
    const before = sets[at - 1];
    const runsOn = before !== undefined && attribute(before, kind) === qualifier;
    if (!isFree && !isAny && !runsOn) return members;
    const [open, close] = isAny ? ["[", "]"] : ["(", ")"];
    return [open, ...members, ...(isFree ? [] : ["sequential=true"]), close];
  });
  const isPlain = words.every((word) => !/^[()[\]]$/.test(word));
  return isPlain && words.length === pairCount ? [SET_MARK, ...words] : words;
}
