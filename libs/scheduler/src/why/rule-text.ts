/**
 * Adds the text of the rule wherever a message mentions a rule-based location constraint, because
 * the constraint id alone says little. Pure.
 */
import { type XmlElement, attribute, maskSecrets } from "@quorate/cib";
import type { Assignment } from "../types.ts";
import type { ConstraintLink } from "./related-resources.ts";

const OPERATORS: Readonly<Record<string, string>> = {
  lt: "<",
  gt: ">",
  lte: "<=",
  gte: ">=",
  eq: "=",
  ne: "!=",
  defined: "is defined",
  not_defined: "is not defined",
};

/**
 * Returns a function that finds each phrase `location constraint ID` in a text and appends that
 * constraint's rule to the phrase.
 */
export function ruleAnnotator(constraints: readonly ConstraintLink[]): (text: string) => string {
  const rules = new Map(
    constraints.flatMap(({ id, element }) => {
      const [rule, another] =
        element.name === "rsc_location"
          ? element.children.filter(({ name }) => name === "rule")
          : [];
      const text = rule === undefined || another !== undefined ? "" : ruleText(rule);
      return text === "" ? [] : [[id, text] as const];
    }),
  );
  if (rules.size === 0) return (text) => text;
  return (text) =>
    text.replaceAll(/location constraint ([\w.-]+)(?! \()/g, (found, id: string) =>
      rules.has(id) ? `${found} (${rules.get(id)})` : found,
    );
}

/** Applies `annotate` to every reason and score term of an assignment. */
export function annotateRules(
  assignment: Assignment,
  annotate: (text: string) => string,
): Assignment {
  return {
    ...assignment,
    reason: annotate(assignment.reason),
    candidates: assignment.candidates.map((one) => ({
      ...one,
      excluded: one.excluded === null ? null : annotate(one.excluded),
      ...(one.exclusion && {
        exclusion: { ...one.exclusion, reason: annotate(one.exclusion.reason) },
      }),
      terms: one.terms.map((term) => ({ ...term, text: annotate(term.text) })),
    })),
  };
}

/** Formats a rule, such as `pingd < 1 and date before 2026-01-01`. Returns "" for an id-ref. */
function ruleText(rule: XmlElement): string {
  const parts = rule.children.flatMap((expression) => {
    if (expression.name === "rule") return [`(${ruleText(expression)})`];
    return expression.name === "date_expression"
      ? dateText(expression)
      : valueText(maskSecrets(expression));
  });
  return parts.join(attribute(rule, "boolean-op")?.toLowerCase() === "or" ? " or " : " and ");
}

function valueText({
  name,
  attributes: { attribute: subject = "", operation = "", value },
}: XmlElement): string[] {
  return name === "expression"
    ? [
        [subject === "#uname" ? "node" : subject, OPERATORS[operation] ?? operation, value]
          .filter((part) => part !== undefined)
          .join(" "),
      ]
    : [];
}

function dateText({ attributes: { start, end }, children }: XmlElement): string {
  const spec = children.flatMap(({ name, attributes }) =>
    name === "date_spec"
      ? Object.entries(attributes)
          .filter(([key]) => key !== "id")
          .map(([key, value]) => `${key} ${value}`)
      : [],
  );
  return [
    "date",
    ...(start === undefined ? [] : [`after ${start}`]),
    ...(end === undefined ? [] : [`before ${end}`]),
    ...spec,
  ].join(" ");
}
