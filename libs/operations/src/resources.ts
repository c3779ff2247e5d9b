/** Finds resources and their parts in a draft. */
import type { Draft, DraftElement } from "./draft.ts";
import type { Instance } from "./planning.ts";
import { oneWithId, refuse } from "./refusal.ts";

export const CLONES: readonly string[] = ["clone", "master"];
export const RESOURCES: readonly string[] = ["primitive", "group", "bundle", ...CLONES];

export function allResources(draft: Draft): DraftElement[] {
  draft.countSearch();
  return draft.items("resources").flatMap((one) => one.all(...RESOURCES));
}

/** Returns the resource with this id, which must be an element of one of the `kinds`. */
export function resourceOf(
  draft: Draft,
  id: string,
  kinds: readonly string[] = RESOURCES,
): DraftElement {
  const templates = kinds.includes("template") ? draft.section("resources").named("template") : [];
  const all = [...allResources(draft), ...templates];
  const found = oneWithId(all, id, { what: "resource", advice: "see `quorate resource list`" });
  if (kinds.includes(found.name)) return found;
  const wanted = kinds.filter((kind) => kind !== "master").join(" or ");
  return refuse("usage", `${id} is a ${found.name}, but a ${wanted} is expected`);
}

/** Replaces the id of each tag by the ids of its members. */
export function withTagsExpanded(draft: Draft, ids: readonly string[]): readonly string[] {
  const members = ids.flatMap((id) => {
    const tag = draft.items("tags").find((one) => one.id === id);
    return tag?.children.map((one) => one.id) ?? id;
  });
  return [...new Set(members)];
}

/** Returns the resources that contain this one, innermost first. */
export function ancestorsOf({ parent }: DraftElement): DraftElement[] {
  return parent !== null && RESOURCES.includes(parent.name) ? [parent, ...ancestorsOf(parent)] : [];
}

export function cloneAround(resource: DraftElement): DraftElement | undefined {
  return ancestorsOf(resource).find(({ name }) => CLONES.includes(name));
}

export function operationsOf(primitive: DraftElement): DraftElement[] {
  return primitive.named("operations").flatMap((list) => list.named("op"));
}

export function nodesOf(instances: readonly Instance[]): readonly string[] {
  return [...new Set(instances.flatMap(({ runningOn }) => runningOn))];
}
