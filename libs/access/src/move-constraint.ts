/**
 * Recognizes the location constraints that a move or ban creates, in Quorate or Pacemaker. A
 * constraint that uses any other feature is not accepted, because it could be abused:
 * `resource-discovery` disables probes, and a rule could be used to guess a resource's password.
 * Pure.
 */
import { BAN_PREFIX, PREFER_PREFIX, type XmlElement, attribute } from "@quorate/cib";

export function isMoveConstraint(constraint: XmlElement): boolean {
  const id = attribute(constraint, "id") ?? "";
  const resource = attribute(constraint, "rsc");
  const isNamedAfterResource =
    resource !== null &&
    (id === PREFER_PREFIX + resource || id.startsWith(`${BAN_PREFIX}${resource}-on-`));
  return (
    isNamedAfterResource &&
    hasOnly(constraint, ["id", "rsc", "role", "node", "score"]) &&
    constraint.children.length <= 1 &&
    constraint.children.every(isLifetimeRule)
  );
}

/** True if the rule names one node and its other conditions, if any, are all date conditions. */
function isLifetimeRule(rule: XmlElement): boolean {
  const [node, ...ends] = rule.children;
  return (
    rule.name === "rule" &&
    hasOnly(rule, ["id", "score", "role", "boolean-op"]) &&
    (attribute(rule, "boolean-op") ?? "and") === "and" &&
    node !== undefined &&
    isNodeName(node) &&
    ends.every(({ name }) => name === "date_expression")
  );
}

function isNodeName(expression: XmlElement): boolean {
  return (
    expression.name === "expression" &&
    hasOnly(expression, ["id", "attribute", "operation", "value", "type"]) &&
    attribute(expression, "attribute") === "#uname" &&
    attribute(expression, "operation") === "eq"
  );
}

function hasOnly(element: XmlElement, allowed: readonly string[]): boolean {
  return Object.keys(element.attributes).every((name) => allowed.includes(name));
}
