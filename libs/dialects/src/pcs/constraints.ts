/** The steps that all commands share which create a constraint. */
import { type DraftElement, ancestorsOf, constraintIntent, resourceOf } from "@quorate/operations";
import type { Call } from "./call.ts";

/** Returns the new element, to which the caller may add a rule or resource sets. */
export function addConstraint(
  call: Call,
  ...[type, attributes]: Parameters<typeof constraintIntent>
): DraftElement {
  call.apply({ ...constraintIntent(type, attributes), style: "pcs" });
  return call.draft.items("constraints").at(-1)!;
}

/** Checks that a constraint may name this resource. */
export function constrained(call: Call, id: string): DraftElement {
  const resource = resourceOf(call.draft, id);
  const outer = ancestorsOf(resource).find(({ name }) => name !== "group");
  if (outer !== undefined) call.unlessForced(`${id} is part of ${outer.id}; name that instead`);
  return resource;
}

/** Refuses a new constraint if another of its kind has the same key. */
export function checkDuplicate(
  call: Call,
  constraint: DraftElement,
  keyOf: (constraint: DraftElement) => readonly unknown[],
): void {
  const key = JSON.stringify(keyOf(constraint));
  const others = call.draft.section("constraints").named(constraint.name);
  const twin = others.find((one) => one !== constraint && JSON.stringify(keyOf(one)) === key);
  if (twin !== undefined) call.unlessForced(`a duplicate constraint already exists: ${twin.id}`);
}
