/** Places members in a group or a tag. */
import type { Draft, DraftElement } from "./draft.ts";
import type { Position } from "./intent.ts";
import { refuse } from "./refusal.ts";
import { resourceOf } from "./resources.ts";

/** Returns the group, and creates it if the id is unused. */
export function groupNamed(draft: Draft, id: string): DraftElement {
  if (draft.find(id)?.name === "group") return resourceOf(draft, id);
  return draft.section("resources").add("group", { id: draft.newId(id) });
}

/** Moves the members into `parent`, in the given order. Without a position they go last. */
export function place(
  parent: DraftElement,
  members: readonly DraftElement[],
  position: Position | null,
): void {
  for (const { id, parent: present } of members) {
    if (id === position?.id) refuse("usage", `${id} cannot be put next to itself`);
    if (position === null && present === parent)
      refuse("exists", `${id} is in ${parent.id} already`);
  }
  const others = parent.children.filter((one) => !members.includes(one));
  const at = others.findIndex(({ id, name }) => id === position?.id && name === members[0]?.name);
  if (position !== null && at < 0) refuse("notFound", `${position.id} is not in ${parent.id}`);
  const next = position === null ? undefined : others[position.side === "before" ? at : at + 1];
  for (const member of members) parent.adopt(member, next);
}
