/** Puts primitives into groups, and takes them out. */
import type { Draft, DraftElement } from "./draft.ts";
import type { GroupIntent, Position, UngroupIntent } from "./intent.ts";
import { redirectConstraints } from "./redirect-constraints.ts";
import { referencesTo, removeWithReferences } from "./references.ts";
import { oneWithId, refuse, suggestion } from "./refusal.ts";
import { allResources, ancestorsOf, cloneAround, resourceOf } from "./resources.ts";

export function groupResources(draft: Draft, intent: GroupIntent): void {
  const { group: name, position = null, style } = intent;
  const members = intent.members.map((id) => newMember(draft, id, intent));
  if (members.length === 0) refuse("usage", `name the resources to put into ${name}`);
  const sources = new Set(members.flatMap((member) => ancestorsOf(member).slice(0, 1)));
  const isNew = draft.find(name) === undefined;
  place(groupNamed(draft, name), members, position);
  if (isNew && style !== "pcs") redirectConstraints(draft, new Set(intent.members), name);
  for (const group of [...sources].filter((one) => one.named("primitive").length === 0)) {
    if ([group, ...ancestorsOf(group)].some(({ id }) => referencesTo(draft, id).length > 0)) {
      const instead = `run \`pcs resource ungroup ${group.id}\` first`;
      refuse("invalid", `${group.id} would be empty, but a constraint or tag names it; ${instead}`);
    }
    removeWithReferences(draft, group);
  }
}

/** The kinds of these refusals are the exit codes that scripts know. */
function newMember(draft: Draft, id: string, { group, members, style }: GroupIntent): DraftElement {
  const all = allResources(draft);
  const ids = all.map((one) => one.id);
  const member = all[ids.indexOf(id)];
  if (member === undefined) refuse("invalid", `there is no resource ${id}${suggestion(id, ids)}`);
  if (member.name !== "primitive")
    refuse("invalid", `${id} is a ${member.name}, but a group holds only primitives`);
  if (members.indexOf(id) !== members.lastIndexOf(id))
    refuse("invalid", `${id} is listed twice in ${group}`);
  const [holder] = ancestorsOf(member);
  if (holder === undefined || (holder.name === "group" && style === "pcs")) return member;
  if (holder.id === group) refuse("notFound", `${id} is already in ${group}`);
  return refuse("invalid", `${id} cannot be in both ${holder.id} and ${group}`);
}

export function ungroupResources(draft: Draft, intent: UngroupIntent): void {
  const { group: name, members: ids, style } = intent;
  const [group, resources] = [groupOf(draft, name), draft.section("resources")];
  const all = group.named("primitive");
  const members = ids.map(
    (id) => all.find((one) => one.id === id) ?? refuse("notFound", `${id} is not in ${name}`),
  );
  const isEmptied = all.every((one) => members.includes(one));
  const wrapper = cloneAround(group);
  if (style !== "pcs") {
    if (isEmptied) refuse("notFound", `${name} would be empty: use delete ${name} instead`);
    const next = resources.children[resources.children.indexOf(wrapper ?? group) + 1];
    for (const member of members) resources.adopt(member, next);
    return;
  }
  if (isEmptied && wrapper !== undefined && all.length > 1)
    refuse("invalid", `${name} is cloned; run \`pcs resource unclone ${name}\` first`);
  // The only member of a cloned group stays in the clone
  const target = isEmptied && wrapper !== undefined ? wrapper : resources;
  for (const member of members) target.adopt(member);
  if (isEmptied) removeWithReferences(draft, group);
}

export function groupOf(draft: Draft, id: string): DraftElement {
  const groups = allResources(draft).filter(({ name }) => name === "group");
  return oneWithId(groups, id, { what: "group" });
}

/** Returns the group, and creates it if the id is unused. */
export function groupNamed(draft: Draft, id: string): DraftElement {
  if (draft.find(id)?.name === "group") return resourceOf(draft, id);
  return draft.section("resources").add("group", { id: draft.newId(id) });
}

/** Moves members into a group or tag, in the given order. Without a position they go last. */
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
