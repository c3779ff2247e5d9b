/** Creates a primitive, alone or in a group or clone. */
import { similarName, withCanonicalCase } from "@quorate/cib";
import { agentAttributes } from "./agent-name.ts";
import { wrapInClone } from "./clone-resource.ts";
import { type DraftElement, draftOf, elementOf } from "./draft.ts";
import { groupNamed, place } from "./group-members.ts";
import type { CreateIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { refuse } from "./refusal.ts";

export const OPERATION_NAMES: readonly string[] = [
  ..."start stop monitor promote demote notify migrate_to migrate_from".split(" "),
  ..."reload reload-agent validate-all".split(" "),
];

/**
 * The options of an operation that the cluster interprets. Any other option is passed to the agent
 * as a parameter of that operation only. `requires` is obsolete, and becomes a meta attribute.
 */
export const OPERATION_ATTRIBUTES: ReadonlySet<string> = new Set([
  ..."interval timeout role on-fail start-delay interval-origin enabled".split(" "),
  ..."record-pending description requires".split(" "),
]);

export function createResource(planning: Planning, intent: CreateIntent): void {
  const { draft } = planning;
  const { clone, group, position = null } = intent;
  if (clone !== undefined && group !== undefined)
    refuse("usage", "a group member cannot be a clone: run `quorate resource clone GROUP` later");
  const attributes = { id: draft.newId(intent.id), ...agentAttributes(intent.agent) };
  const primitive = draft.section("resources").add("primitive", attributes);
  draft.addSet(primitive, "instance_attributes", intent.parameters);
  draft.addSet(primitive, "meta_attributes", intent.meta);
  for (const operation of intent.operations) addOperation(planning, primitive, operation);
  if (clone !== undefined) wrapInClone(draft, primitive, clone);
  if (group !== undefined) place(groupNamed(draft, group), [primitive], position);
}

function addOperation(
  { draft, warnings }: Planning,
  primitive: DraftElement,
  { name, options }: CreateIntent["operations"][number],
): void {
  const similar = OPERATION_NAMES.includes(name) ? null : similarName(name, OPERATION_NAMES);
  if (similar !== null) refuse("invalid", `unknown operation ${name}; did you mean ${similar}?`);
  const attributes = new Map<string, string>();
  const parameters = new Map<string, string>();
  for (const [written, value] of options) {
    const option = written.replaceAll("_", "-");
    if (OPERATION_ATTRIBUTES.has(option)) attributes.set(option, value);
    else parameters.set(written, value);
  }
  if (name === "monitor" && !attributes.has("interval"))
    warnings.push("a monitor without interval never runs: write interval=10s");
  const interval = attributes.get("interval") ?? "0";
  const id = draft.idFor(`${primitive.id}-${name}-${interval}`);
  const list = primitive.named("operations")[0] ?? primitive.add("operations", {});
  const op = list.add("op", { id, name, ...Object.fromEntries(attributes), interval });
  draft.addSet(op, "instance_attributes", parameters);
  op.replaceBy([draftOf(withCanonicalCase(elementOf(op)))]);
}
