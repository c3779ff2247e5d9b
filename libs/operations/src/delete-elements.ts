/** Deletes resources, constraints and other top-level elements, with the references to them. */
import { constraintOf } from "./constraints.ts";
import type { Draft, DraftElement } from "./draft.ts";
import type { DeleteIntent } from "./intent.ts";
import { RESOURCE_ATTRIBUTES, keepingSharedParts, removeWithReferences } from "./references.ts";
import { UnknownName, refuse, suggestion } from "./refusal.ts";
import { RESOURCES, allResources } from "./resources.ts";

/** @throws Refusal */
export function deleteElements(draft: Draft, { ids, only, style }: DeleteIntent): void {
  const elements = ids.map((id) => (only === undefined ? deletable : constraintOf)(draft, id));
  keepingSharedParts(draft, () => removeAll(draft, elements, style));
}

function removeAll(
  draft: Draft,
  elements: readonly DraftElement[],
  style: DeleteIntent["style"],
): void {
  if (style === "pcs") {
    for (const element of elements) removeWithReferences(draft, element);
    return;
  }
  for (const element of elements) refuseIfInLevel(draft, element, elements);
  const sizes = new Map(draft.items("constraints").map((one) => [one, sizeOf(one)]));
  // Members go first, so that only a member that stays inherits constraints
  const innermostFirst = draft.configuration.all().filter((one) => elements.includes(one));
  for (const element of innermostFirst.toReversed()) {
    releaseMembers(draft, element);
    removeWithReferences(draft, element, { keepsPermissions: true });
  }
  for (const [constraint, size] of sizes) {
    const isRelation = constraint.name === "rsc_colocation" || constraint.name === "rsc_order";
    if (isRelation && sizeOf(constraint) < Math.min(size, 2)) constraint.remove();
  }
}

function deletable(draft: Draft, id: string): DraftElement {
  const sections = draft.configuration.children.filter(({ name }) => name !== "nodes");
  const all = [...allResources(draft), ...sections.flatMap(({ children }) => children)];
  const found = all.find((one) => one.id === id);
  if (found !== undefined) return found;
  if (draft.items("nodes").some((node) => node.id === id || node.get("uname") === id))
    refuse("invalid", `${id} is a node: remove it with quorate node remove ${id}`);
  const ids = all.map((one) => one.id);
  throw new UnknownName(`${id} does not exist`, suggestion(id, ids));
}

/** Silently removing a device from a fencing level would weaken the level. */
function refuseIfInLevel(draft: Draft, { id }: DraftElement, gone: readonly DraftElement[]): void {
  const level = draft
    .items("fencing-topology")
    .find((one) => !gone.includes(one) && one.get("devices")?.split(",").includes(id) === true);
  if (level === undefined) return;
  const target = level.get("target") ?? "nodes";
  refuse("invalid", `${id} is used to fence ${target}: change fencing_topology first`);
}

/** Counts the different resources that a constraint relates. */
function sizeOf(constraint: DraftElement): number {
  const named = RESOURCE_ATTRIBUTES.flatMap((name) => constraint.get(name) ?? []);
  return new Set(named).size + constraint.all("resource_ref").length;
}

/** As in crmsh, members outlive their group or clone, and the first inherits its constraints. */
function releaseMembers(draft: Draft, container: DraftElement): void {
  const members = container.named(...RESOURCES);
  const [heir] = members;
  if (heir === undefined || container.parent === null) return;
  const isInClone = container.parent.name !== "resources";
  // A clone holds one resource, so the members of a cloned group leave the clone too
  const outermost = isInClone ? container.parent : container;
  for (const member of members) draft.section("resources").adopt(member, outermost);
  for (const constraint of draft.items("constraints"))
    for (const name of RESOURCE_ATTRIBUTES)
      if ([container.id, outermost.id].includes(constraint.get(name) ?? ""))
        constraint.write(name, heir.id);
}
