/** Describes the constraints that affect a resource. Pure. */
import type { XmlElement } from "@quorate/cib";
import { Draft, type DraftElement, constraintsAround } from "@quorate/operations";
import type { Values } from "./edits.ts";

export interface ConstraintRow {
  readonly id: string;
  /** `location`, `colocation`, `order` or `ticket`. */
  readonly type: string;
  readonly text: string;
  /** The attributes that the form can change, with an empty value for those that are not set. */
  readonly settings: Values;
}

/** In CIB order. */
export function constraintRows(root: XmlElement, resource: string): readonly ConstraintRow[] {
  const draft = new Draft(root);
  const ids = constraintsAround(draft, resource);
  const constraints = draft.items("constraints").filter(({ id }) => ids.has(id));
  return constraints.map((constraint) => ({
    id: constraint.id,
    type: constraint.name.replace(/^rsc_/, ""),
    text: textOf(constraint),
    settings: Object.fromEntries(
      editableNames(constraint).map((name) => [name, constraint.get(name) ?? ""]),
    ),
  }));
}

function editableNames(constraint: DraftElement): readonly string[] {
  switch (constraint.name) {
    case "rsc_location":
      return constraint.named("rule").length > 0 ? [] : ["score"];
    case "rsc_colocation":
      return ["score"];
    case "rsc_order":
      return [constraint.get("score") === undefined ? "kind" : "score", "symmetrical"];
    default:
      return [];
  }
}

function textOf(constraint: DraftElement): string {
  const get = (name: string): string => constraint.get(name) ?? "";
  const sets = constraint
    .named("resource_set")
    .map((set) => `(${set.children.map(({ id }) => id).join(", ")})`);
  const inRole = (name: string, role: string): string =>
    get(role) === "" || get(role) === "Started" ? get(name) : `${get(name)} (${get(role)})`;
  const subject = sets.join(" ") || inRole("rsc", constraint.get("role") ? "role" : "rsc-role");
  const isNegative = get("score").startsWith("-");
  switch (constraint.name) {
    case "rsc_location":
      if (constraint.named("rule").length > 0) return `${subject} ${ruleText(constraint)}`;
      return `${subject} ${isNegative ? "avoids" : "prefers"} ${get("node")}`;
    case "rsc_colocation":
      if (sets.length > 0) return `sets ${subject}`;
      return `${subject} ${isNegative ? "apart from" : "with"} ${inRole("with-rsc", "with-rsc-role")}`;
    case "rsc_order": {
      if (sets.length > 0) return `sets ${sets.join(", then ")}`;
      const first = get("first-action") || "start";
      return `${first} ${get("first")}, then ${get("then-action") || first} ${get("then")}`;
    }
    default:
      return `${subject} needs the ticket ${get("ticket")}`;
  }
}

/** Spells out only a rule that names one node, as that of a move or a ban does. */
function ruleText(constraint: DraftElement): string {
  const [rule, ...others] = constraint.all("rule");
  const [node, ...ends] = rule!.children;
  const score = rule!.get("score");
  const isSimple =
    others.length === 0 &&
    score !== undefined &&
    rule!.get("role") === undefined &&
    (ends.length === 0 || rule!.get("boolean-op") !== "or") &&
    node?.get("attribute") === "#uname" &&
    node.get("operation") === "eq" &&
    ends.every((one) => one.name === "date_expression" && one.get("operation") === "lt");
  if (!isSimple) return "is placed by a rule";
  const until = ends.map((one) => ` until ${one.get("end")}`).join("");
  return `${score.startsWith("-") ? "avoids" : "prefers"} ${node.get("value")} (${score})${until}`;
}
