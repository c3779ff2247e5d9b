/** Validates elements, attributes and values against the schema tables. */
import type { Alternative, ChildRule, ElementRule, Schema } from "../schema/schema-notation.ts";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";
import { valueDependentProblems } from "./value-dependent-rules.ts";
import { checkValue } from "./check-values.ts";
import type { IssueList, Position } from "./issue-list.ts";

export interface StructureOptions {
  readonly issues: IssueList;
  /** Reports every problem as a warning, so that the document stays usable. */
  readonly lenient: boolean;
  /** Elements with this name are skipped. */
  readonly stopAt?: string;
  /** Checks only the element itself, without recursing. Default false. */
  readonly isFlat?: boolean;
}

/** Checks the element and its descendants. */
export function checkStructure(
  position: Position,
  schema: Schema,
  options: StructureOptions,
): void {
  const { element } = position;
  const rule = schema.get(element.name);
  if (rule === undefined) return;
  checkAttributes(position, rule, options);
  if (rule.demanding) checkDemands(position, rule, options);
  const problems = valueDependentProblems(element);
  if (problems.length > 0)
    problems.forEach((problem) => report(options, position, "error", problem));
  // Use an indexed loop: a large status section has tens of thousands of elements, and iterators
  // would account for a third of the run time
  for (let at = 0; at < element.children.length; at += 1) {
    const inner = element.children[at]!;
    if (inner.name === options.stopAt) continue;
    const below = { element: inner, above: position };
    if (!rule.children.has(inner.name))
      report(options, below, "error", unexpectedChild(inner, element, rule));
    else if (options.isFlat !== true) checkStructure(below, schema, options);
  }
}

function checkDemands(
  position: Position,
  { exactlyOne, atMostOne, counted }: ElementRule,
  options: StructureOptions,
): void {
  for (const alternatives of exactlyOne) checkExactlyOne(position, alternatives, options);
  for (const alternatives of atMostOne) checkAtMostOne(position, alternatives, options);
  for (const [name, range] of counted) checkCount(position, name, range, options);
}

function report(
  { issues, lenient }: StructureOptions,
  position: Position,
  severity: "error" | "warning",
  message: string,
): void {
  issues.add(lenient ? "warning" : severity, position, message);
}

function checkAttributes(position: Position, rule: ElementRule, options: StructureOptions): void {
  const { name: owner, attributes } = position.element;
  for (const name in attributes) {
    const expected = rule.attributes.get(name);
    if (expected === undefined) {
      if (!rule.open)
        report(
          options,
          position,
          "error",
          `unknown attribute ${name} in <${owner}>; ${allowed([...rule.attributes.keys()])}`,
        );
      continue;
    }
    if (expected.kind === "text") continue;
    const value = attributes[name] ?? "";
    const problem = checkValue(expected.kind, value);
    if (problem === null) continue;
    const { severity, expected: wanted } = problem;
    const where =
      owner === "op" && severity === "warning" ? operationText(position) : `in <${owner}>`;
    report(options, position, severity, `${name}=${quote(value)} ${where}: expected ${wanted}`);
  }
  for (const name of rule.required)
    if (!Object.hasOwn(attributes, name))
      report(options, position, "error", `<${owner}> lacks the attribute ${name}`);
}

/** Most operations are typed into a command or a form, whose user has seen no XML. */
function operationText({ element, above }: Position): string {
  const resource = above?.above?.element;
  return `of the ${attribute(element, "name")} of ${resource && attribute(resource, "id")}`;
}

function checkCount(
  position: Position,
  name: string,
  { least, most }: ChildRule,
  options: StructureOptions,
): void {
  const { element } = position;
  let count = 0;
  for (const inner of element.children) if (inner.name === name) count += 1;
  if (count < least) report(options, position, "error", `<${element.name}> lacks <${name}>`);
  if (count > most)
    report(
      options,
      position,
      "error",
      `<${element.name}> has ${count} <${name}>; at most ${most} allowed`,
    );
}

function checkExactlyOne(
  position: Position,
  alternatives: readonly Alternative[],
  options: StructureOptions,
): void {
  const { element } = position;
  const begun = alternatives.filter((alternative) =>
    alternative.some((member) => has(element, member)),
  );
  const complete = begun.filter((alternative) =>
    alternative.every((member) => has(element, member)),
  );
  if (begun.length === 1 && complete.length === 1) return;
  const choice = alternatives.map((alternative) => alternative.join(" and ")).join(", or ");
  if (begun.length > 1)
    report(options, position, "error", `<${element.name}> has more than one of: ${choice}`);
  else report(options, position, "error", `<${element.name}> needs ${choice}`);
}

function checkAtMostOne(
  position: Position,
  alternatives: readonly Alternative[],
  options: StructureOptions,
): void {
  const { element } = position;
  const given = alternatives.flat().filter((member) => has(element, member));
  if (given.length > 1)
    report(
      options,
      position,
      "error",
      `<${element.name}> has ${given.join(" and ")}; only one of them is allowed`,
    );
}

/** True if the element has the given child (written `<name>`) or attribute (written `name`). */
function has(element: XmlElement, member: string): boolean {
  if (member.startsWith("<")) return element.children.some((inner) => `<${inner.name}>` === member);
  return attribute(element, member) !== null;
}

function unexpectedChild(inner: XmlElement, parent: XmlElement, rule: ElementRule): string {
  return `<${inner.name}> is not allowed in <${parent.name}>; ${allowed([...rule.children.keys()].map((name) => `<${name}>`))}`;
}

function allowed(names: readonly string[]): string {
  return names.length === 0 ? "nothing is allowed there" : `allowed: ${names.join(", ")}`;
}

function quote(value: string): string {
  return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
}
