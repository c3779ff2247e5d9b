/** Creates a primitive, alone or in a group or clone. */
import { agentAttributes } from "./agent-name.ts";
import { wrapInClone } from "./clone-resource.ts";
import { groupNamed, place } from "./group-members.ts";
import type { CreateIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { refuse } from "./refusal.ts";
import { appendOperation } from "./resource-operations.ts";

export function createResource(planning: Planning, intent: CreateIntent): void {
  const { draft } = planning;
  const { clone, group, position = null } = intent;
  if (clone !== undefined && group !== undefined)
    refuse("usage", "a group member cannot be a clone: run `quorate resource clone GROUP` later");
  const attributes = { id: draft.newId(intent.id), ...agentAttributes(intent.agent) };
  const primitive = draft.section("resources").add("primitive", attributes);
  draft.addSet(primitive, "instance_attributes", intent.parameters);
  draft.addSet(primitive, "meta_attributes", intent.meta);
  for (const operation of intent.operations)
    appendOperation(planning, primitive, { ...operation, isPcs: intent.style === "pcs" });
  if (clone !== undefined) wrapInClone(draft, primitive, clone);
  if (group !== undefined) place(groupNamed(draft, group), [primitive], position);
}
