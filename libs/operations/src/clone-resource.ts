/** Puts a primitive or a group into a new clone. */
import type { Draft, DraftElement } from "./draft.ts";
import type { CloneIntent, CloneSpec } from "./intent.ts";
import { redirectConstraints } from "./redirect-constraints.ts";
import { RESOURCE_ATTRIBUTES, removeWithReferences } from "./references.ts";
import { refuse } from "./refusal.ts";
import { RESOURCES, cloneAround, resourceOf } from "./resources.ts";

export function cloneResource(draft: Draft, { resource: id, clone, style }: CloneIntent): void {
  const resource = resourceOf(draft, id);
  const { parent } = resource;
  const isPlain = resource.name === "primitive" || resource.name === "group";
  if (!isPlain || cloneAround(resource) !== undefined || parent?.name === "bundle")
    refuse("invalid", `${id} is cloned already`);
  if (parent?.name === "group" && style !== "pcs")
    refuse(
      "invalid",
      `${id} is in the group ${parent.id}: clone the group, or remove ${id} from it`,
    );
  const wrapper = wrapInClone(draft, resource, clone);
  if (parent?.name === "group" && parent.named("primitive").length === 0)
    removeWithReferences(draft, parent);
  // A constraint on a resource inside a clone would have no effect
  const members = new Set(resource.all(...RESOURCES).map((one) => one.id));
  if (style !== "pcs") return redirectConstraints(draft, members, wrapper.id);
  for (const constraint of draft.items("constraints").filter(({ name }) => name !== "rsc_ticket"))
    for (const name of RESOURCE_ATTRIBUTES.filter((one) => constraint.get(one) === id))
      constraint.write(name, wrapper.id);
}

export function wrapInClone(draft: Draft, resource: DraftElement, spec: CloneSpec): DraftElement {
  const id = draft.idFor(`${resource.id}-${spec.suffix}`, spec.id);
  const wrapper = draft.section("resources").add("clone", { id });
  draft.addSet(wrapper, "meta_attributes", spec.meta);
  wrapper.adopt(resource);
  return wrapper;
}
