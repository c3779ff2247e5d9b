/**
 * Parses a rule expression of pcs into a `rule` element. As in pcs, `and` and `or` have the same
 * precedence and are read from left to right.
 */
import { type Draft, DraftElement, refuse } from "@quorate/operations";
import { TIME, isPair, readKnownPairs } from "./words.ts";

/** The kinds of expression that not every rule may have. Dates are always allowed. */
export type RuleSubject = "node attribute" | "resource" | "op";

const DEPTH_MAX = 20;
const COMPARISONS = ["lt", "gt", "lte", "gte", "eq", "ne"];
const VALUE_TYPES: ReadonlyMap<string, RegExp> = new Map([
  ["string", /./],
  ["integer", /^[+-]?\d+$/],
  ["number", /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i],
  ["version", /^\d+(?:\.\d+)*$/],
]);
const DURATION_PARTS = "years months weeks days hours minutes seconds".split(" ");
const DATE_PARTS: Readonly<Record<string, readonly [least: number, most: number]>> = {
  years: [0, Infinity],
  weekyears: [0, Infinity],
  months: [1, 12],
  weeks: [1, 53],
  yeardays: [1, 366],
  monthdays: [1, 31],
  weekdays: [1, 7],
  hours: [0, 23],
  minutes: [0, 59],
  seconds: [0, 59],
};
const DATE = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d)?(?:Z|[+-]\d\d:\d\d)?)?$/;

/** Returns a rule without ids. The expression may be one word or several. */
export function readRule(words: readonly string[], allowed: readonly RuleSubject[]): DraftElement {
  const reader = new RuleReader(words.join(" "), allowed);
  const top = reader.expression(0);
  reader.end();
  return top.name === "rule" ? top : parentOf("rule", { "boolean-op": "and" }, top);
}

/** Adds a rule to its owner, and gives ids to its parts. */
export function addRule(draft: Draft, owner: DraftElement, rule: DraftElement, id?: string): void {
  owner.adopt(rule);
  for (const part of rule.all()) {
    const wanted = `${part.parent?.id}-${part.name === "rule" ? "rule" : "expr"}`;
    part.attributes.set("id", draft.idFor(wanted, part === rule ? id : undefined));
  }
}

/** Returns a text that is equal for rules with the same expression, in any order of operands. */
export function expressionKey({ name, attributes, children }: DraftElement): string {
  const operands = children.map(expressionKey).toSorted();
  if (name === "rule" && operands.length === 1) return operands.join("");
  if (name === "rule") return `${attributes.get("boolean-op") ?? "and"}(${operands.join()})`;
  const own = [...attributes].filter(([key]) => key !== "id").map((pair) => pair.join("="));
  return `${name}(${[...own.toSorted(), ...operands].join()})`;
}

class RuleReader {
  readonly #text: string;
  readonly #tokens: string[];
  readonly #allowed: readonly RuleSubject[];

  constructor(text: string, allowed: readonly RuleSubject[]) {
    this.#text = text;
    this.#tokens = text.match(/[()]|[^\s()]+/g) ?? [];
    this.#allowed = allowed;
  }

  expression(depth: number): DraftElement {
    let result = this.#operand(depth);
    let previous: string | null = null;
    for (let join = this.#accept("and", "or"); join !== null; join = this.#accept("and", "or")) {
      if (join !== previous) result = parentOf("rule", { "boolean-op": join }, result);
      result.adopt(this.#operand(depth));
      previous = join;
    }
    return result;
  }

  end(): void {
    if (this.#tokens.length > 0) this.#fail('"and", "or" or the end');
  }

  #operand(depth: number): DraftElement {
    if (depth > DEPTH_MAX) this.#fail(`at most ${DEPTH_MAX} levels of parentheses`);
    if (this.#accept("(") !== null) {
      const inner = this.expression(depth + 1);
      this.#expect(")");
      return inner;
    }
    const keyword = this.#accept("defined", "not_defined", "date", "date-spec", "resource", "op");
    if (keyword === "date") return this.#date();
    if (keyword === "date-spec")
      return parentOf("date_expression", { operation: "date_spec" }, this.#dateSpec());
    if (keyword === "resource") return this.#resource();
    if (keyword === "op") return this.#operation();
    this.#require("node attribute");
    const attribute = this.#take("a node attribute");
    if (keyword !== null) return leaf("expression", { attribute, operation: keyword });
    const operation = this.#expect(...COMPARISONS);
    const type = this.#accept(...VALUE_TYPES.keys()) ?? "";
    const value = this.#take(`a ${type} value`.replace("  ", " "), VALUE_TYPES.get(type));
    return leaf("expression", { attribute, operation, type, value });
  }

  #resource(): DraftElement {
    this.#require("resource");
    const name = this.#take("[CLASS]:[PROVIDER]:[TYPE]", /^[^:]*:[^:]*:[^:]*$/);
    const [standard = "", provider = "", type = ""] = name.split(":");
    return leaf("rsc_expression", { class: standard, provider, type });
  }

  #operation(): DraftElement {
    this.#require("op");
    const name = this.#take("an action", /^[^=]+$/);
    const interval = this.#pairs(["interval"]).get("interval");
    if (interval !== undefined && !TIME.test(interval)) this.#fail("an interval", interval);
    return leaf("op_expression", { name, interval: interval ?? "" });
  }

  #date(): DraftElement {
    const operation = this.#expect("gt", "lt", "in_range");
    if (operation === "gt") return leaf("date_expression", { operation, start: this.#moment() });
    if (operation === "lt") return leaf("date_expression", { operation, end: this.#moment() });
    const start = this.#tokens[0]?.toLowerCase() === "to" ? "" : this.#moment();
    this.#expect("to");
    if (start !== "" && this.#accept("duration") !== null)
      return parentOf("date_expression", { operation, start }, this.#duration());
    const end = this.#moment();
    if (start !== "" && momentMs(start) >= momentMs(end)) this.#fail(`a date after ${start}`, end);
    return leaf("date_expression", { operation, start, end });
  }

  #moment(): string {
    const expected = "a date such as 2030-01-31 or 2030-01-31T12:00";
    const text = this.#take(expected, DATE);
    const day = text.slice(0, 10);
    const isValid = !Number.isNaN(momentMs(text)) && new Date(day).toISOString().startsWith(day);
    return isValid ? text : this.#fail(expected, text);
  }

  #duration(): DraftElement {
    const parts = this.#pairs(DURATION_PARTS);
    if (parts.size === 0) this.#fail("a duration such as days=3");
    for (const value of parts.values())
      if (!/^[1-9]\d*$/.test(value)) this.#fail("a positive integer", value);
    return new DraftElement("duration", parts);
  }

  #dateSpec(): DraftElement {
    const parts = this.#pairs(Object.keys(DATE_PARTS));
    if (parts.size === 0) this.#fail("a part of a date, such as hours=9-16");
    for (const [name, value] of parts) {
      const [least, most] = DATE_PARTS[name]!;
      const [, from, to] = /^(\d+)(?:-(\d+))?$/.exec(value) ?? [];
      const isInRange = Number(from) >= least && Number(to ?? from) <= most;
      if (!isInRange || Number(to) <= Number(from))
        this.#fail(`${name} as a number or a rising range within ${least}-${most}`, value);
    }
    return new DraftElement("date_spec", parts);
  }

  #pairs(names: readonly string[]): ReadonlyMap<string, string> {
    const count = this.#tokens.findIndex((token) => !isPair(token));
    const words = this.#tokens.splice(0, count < 0 ? Infinity : count);
    const pairs = readKnownPairs(words, names);
    return pairs.size === words.length ? pairs : this.#fail("each option once", words.join(" "));
  }

  #require(subject: RuleSubject): void {
    if (!this.#allowed.includes(subject))
      refuse("usage", `rule "${this.#text}": this command allows no ${subject} expression`);
  }

  #accept(...keywords: readonly string[]): string | null {
    const next = this.#tokens[0]?.toLowerCase() ?? "";
    if (!keywords.includes(next)) return null;
    this.#tokens.shift();
    return next;
  }

  #expect(...keywords: readonly string[]): string {
    return this.#accept(...keywords) ?? this.#fail(keywords.join(" or "));
  }

  #take(expected: string, pattern = /./): string {
    const next = this.#tokens[0] ?? "";
    if (/^[()]$/.test(next) || !pattern.test(next)) this.#fail(expected);
    this.#tokens.shift();
    return next;
  }

  #fail(expected: string, found = this.#tokens[0]): never {
    const what = found === undefined ? "the end" : `"${found}"`;
    return refuse("usage", `rule "${this.#text}": expected ${expected}, found ${what}`);
  }
}

/** A time without a zone counts as UTC, so that the result does not depend on the machine. */
function momentMs(text: string): number {
  return Date.parse(/T[\d:]+$/.test(text) ? `${text}Z` : text);
}

/** Builds an element, leaving out the attributes that are empty. */
function leaf(name: string, attributes: Readonly<Record<string, string>>): DraftElement {
  const given = Object.entries(attributes).filter(([, value]) => value !== "");
  return new DraftElement(name, given);
}

function parentOf(
  name: string,
  attributes: Readonly<Record<string, string>>,
  inner: DraftElement,
): DraftElement {
  const element = leaf(name, attributes);
  element.adopt(inner);
  return element;
}
