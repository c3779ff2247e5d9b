/** Keeps a resource stopped or unmanaged when it leaves the group or clone that made it so. */
import { attributeValue } from "./attribute-value.ts";
import { deleteElements } from "./delete-elements.ts";
import type { DraftElement } from "./draft.ts";
import { ungroupResources } from "./group-members.ts";
import { type DeleteIntent, type UngroupIntent, metaIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { RESOURCES, allResources } from "./resources.ts";
import { SWITCHES, setAttributes } from "./set-attributes.ts";

/** Deletes or ungroups. In the style of pcs, members lose what they inherited. */
export function releaseMembers(planning: Planning, intent: DeleteIntent | UngroupIntent): void {
  const { draft, warnings } = planning;
  const ids = intent.kind === "delete" ? intent.ids : [intent.group];
  const containers = allResources(draft).filter(({ id }) => ids.includes(id));
  const before = (intent.style === "pcs" ? [] : containers).map((container) => ({
    container,
    members: container.named(...RESOURCES).map((one) => [one, switchesOf(planning, one)] as const),
  }));
  if (intent.kind === "delete") deleteElements(draft, intent);
  else ungroupResources(draft, intent);
  for (const { container, members } of before) {
    const released = members.filter(([one]) => one.parent?.name === "resources");
    for (const [member, old] of released) restore(planning, member, old);
    if (intent.kind !== "delete" || released.length === 0) continue;
    const names = released.map(([{ id }]) => id).join(", ");
    warnings.push(`${names}: not deleted with ${container.id}, and no longer placed by it`);
  }
}

type Switches = ReadonlyMap<string, string | null>;

function switchesOf({ draft }: Planning, resource: DraftElement): Switches {
  const valueOf = (name: string): string | null =>
    attributeValue(draft, resource, { set: "meta_attributes", name });
  return new Map([...SWITCHES.keys()].map((name) => [name, valueOf(name)]));
}

function restore(planning: Planning, member: DraftElement, old: Switches): void {
  const present = switchesOf(planning, member);
  for (const [name, isOff] of SWITCHES) {
    const value = old.get(name) ?? null;
    if (isOff(value) !== isOff(present.get(name) ?? null))
      setAttributes(planning, metaIntent([member.id], [name, value], "private"));
  }
}
