/**
 * Evaluates rules: conditions on nodes, dates, resources and operations (see
 * libs/scheduler/rules/1-state.md B6 to B15).
 */
import type { XmlElement } from "@quorate/cib";
import { dateExpressionPasses } from "./dates.ts";
import { parseBoolean, parseIntervalMs } from "@quorate/cib";

/**
 * The data that a rule can test. An expression that needs a field that is null here evaluates to
 * false.
 */
export interface RuleContext {
  readonly nowMs: number;
  /** The zone of hours and dates; null for UTC. */
  readonly timeZone: string | null;
  /** Called with each future time at which an evaluated date expression changes its result. */
  readonly recheckAt: (atMs: number) => void;
  readonly attribute: ((name: string) => string | undefined) | null;
  readonly resource: {
    readonly class: string;
    readonly provider: string | null;
    readonly type: string;
  } | null;
  readonly operation: { readonly name: string; readonly intervalMs: number } | null;
  /**
   * Look-up functions for the resource's instance parameters and meta attributes, used by
   * expressions with `value-source`. Set only for location rules.
   */
  readonly parameter: ((name: string) => string | undefined) | null;
  readonly meta: ((name: string) => string | undefined) | null;
  /** Submatches of `rsc-pattern`, for `%0` to `%9`. */
  readonly submatches: readonly string[];
}

/** True if `parent` has no rules, or at least one of its rules passes. */
export function anyRulePasses(parent: XmlElement, context: RuleContext): boolean {
  let rules = 0;
  for (const element of parent.children) {
    if (element.name !== "rule") continue;
    rules++;
    if (rulePasses(element, context)) return true;
  }
  return rules === 0;
}

export function rulePasses(rule: XmlElement, context: RuleContext): boolean {
  const disjunction = rule.attributes["boolean-op"]?.toLowerCase() === "or";
  for (const element of rule.children) {
    if (expressionPasses(element, context) === disjunction) return disjunction;
  }
  return !disjunction;
}

function expressionPasses(element: XmlElement, context: RuleContext): boolean {
  switch (element.name) {
    case "rule":
      return rulePasses(element, context);
    case "date_expression":
      return dateExpressionPasses(element, context.nowMs, context.recheckAt, context.timeZone);
    case "rsc_expression":
      return resourceExpressionPasses(element, context);
    case "op_expression":
      return operationExpressionPasses(element, context);
    case "expression":
      return element.attributes["attribute"] === "#role"
        ? false
        : attributeExpressionPasses(element, context);
    default:
      return false;
  }
}

function resourceExpressionPasses(element: XmlElement, { resource }: RuleContext): boolean {
  if (resource === null) return false;
  const wanted = element.attributes;
  if (wanted["class"] !== undefined && wanted["class"] !== resource.class) return false;
  if ((wanted["provider"] ?? null) !== resource.provider) return false;
  return wanted["type"] === undefined || wanted["type"] === resource.type;
}

function operationExpressionPasses(element: XmlElement, { operation }: RuleContext): boolean {
  if (operation === null || element.attributes["name"] !== operation.name) return false;
  const interval = element.attributes["interval"];
  return (
    interval === undefined ||
    (/\d/.test(interval) && parseIntervalMs(interval) === operation.intervalMs)
  );
}

function attributeExpressionPasses(element: XmlElement, context: RuleContext): boolean {
  if (context.attribute === null) return false;
  const name = expand(element.attributes["attribute"] ?? "", context.submatches);
  const actual = context.attribute(name);
  const operation = (element.attributes["operation"] ?? "").toLowerCase();
  if (operation === "defined") return actual !== undefined;
  if (operation === "not_defined") return actual === undefined;
  const wanted = wantedValue(element, context);
  if (operation === "eq" || operation === "ne") {
    const equal =
      actual === undefined || wanted === undefined
        ? actual === wanted
        : compareTyped(actual, wanted, element.attributes["type"] ?? "string") === 0;
    return equal === (operation === "eq");
  }
  if (actual === undefined || wanted === undefined) return false;
  const type =
    element.attributes["type"] ??
    (actual.includes(".") || wanted.includes(".") ? "number" : "integer");
  const order = compareTyped(actual, wanted, type);
  switch (operation) {
    case "lt":
      return order < 0;
    case "lte":
      return order <= 0;
    case "gt":
      return order > 0;
    case "gte":
      return order >= 0;
    default:
      return false;
  }
}

/**
 * Returns the value to compare with. An empty value counts as absent (see
 * libs/scheduler/rules/1-state.md B11).
 */
function wantedValue(element: XmlElement, context: RuleContext): string | undefined {
  const value = element.attributes["value"] || undefined;
  const source = element.attributes["value-source"]?.toLowerCase();
  if (source === "param") return value === undefined ? undefined : context.parameter?.(value);
  if (source === "meta") return value === undefined ? undefined : context.meta?.(value);
  return value;
}

const TYPES: ReadonlySet<string> = new Set(["string", "integer", "number", "version"]);

/**
 * Compares two values as the given type (such as `integer` or `version`). Invalid numbers are
 * compared as text. If the type is unknown, all values compare as equal.
 */
function compareTyped(a: string, b: string, given: string): number {
  const type = given.toLowerCase();
  if (!TYPES.has(type)) return 0;
  if (type === "version") return compareVersions(a, b);
  if (type === "integer" || type === "number") {
    const x = leadingNumber(a, type),
      y = leadingNumber(b, type);
    if (x !== null && y !== null) return x < y ? -1 : Number(x > y);
  }
  const x = a.toLowerCase(),
    y = b.toLowerCase();
  return x < y ? -1 : Number(x > y);
}

function leadingNumber(text: string, type: "integer" | "number"): bigint | number | null {
  if (type === "number") return leadingFloat(text);
  const digits = /^\s*[-+]?\d+/.exec(text)?.[0].trim();
  if (digits === undefined) return null;
  const value = BigInt(digits.replace(/^\+/, ""));
  return value > 9223372036854775807n || value < -9223372036854775808n ? null : value;
}

/**
 * Parses a number as Pacemaker does: decimal, hexadecimal, `inf`, or `nan` (which compares equal to
 * everything). Negative zero is rejected.
 */
function leadingFloat(text: string): number | null {
  const [, sign, hex, special] = /^\s*([-+]?)(?:0x([\da-f]+)|(inf|nan))/i.exec(text) ?? [];
  const factor = sign === "-" ? -1 : 1;
  if (hex !== undefined) return factor * Number.parseInt(hex, 16);
  if (special !== undefined)
    return special.toLowerCase() === "nan" ? Number.NaN : factor * Number.POSITIVE_INFINITY;
  const value = Number.parseFloat(text);
  return Number.isNaN(value) || Object.is(value, -0) ? null : value;
}

function compareVersions(a: string, b: string): number {
  const x = a.split("."),
    y = b.split(".");
  for (let i = 0; i < Math.max(x.length, y.length); i++) {
    const difference =
      (Number.parseInt(x[i] ?? "0", 10) || 0) - (Number.parseInt(y[i] ?? "0", 10) || 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Replaces `%0` to `%9` with the submatches of `rsc-pattern`. */
export function expand(text: string, submatches: readonly string[]): string {
  return submatches.length === 0
    ? text
    : text.replace(/%(\d)/g, (_, digit: string) => submatches[Number(digit)] ?? "");
}

/** Parses a boolean. Absent or invalid text is false. */
export function isTrue(text: string | undefined): boolean {
  return text !== undefined && parseBoolean(text) === true;
}
