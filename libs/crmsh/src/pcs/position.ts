/** Places members in a group or a tag, according to `--before` and `--after`. */
import type { Call } from "./call.ts";
import type { DraftElement } from "./draft.ts";
import { refuse } from "./refusal.ts";

export interface Position {
  readonly side: "before" | "after";
  readonly id: string;
}

export function positionOf(call: Call): Position | null {
  const [before, after] = [call.option("--before"), call.option("--after")];
  if (before !== undefined && after !== undefined)
    refuse("usage", "--before and --after exclude each other");
  if (before !== undefined) return { side: "before", id: before };
  return after === undefined ? null : { side: "after", id: after };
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
