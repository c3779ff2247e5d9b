/** Removes elements from a draft together with everything that refers to them. */
import type { Draft, DraftElement } from "./draft.ts";
import { refuse } from "./refusal.ts";
import { CLONES, RESOURCES, ancestorsOf, resourceOf } from "./resources.ts";

/** The attributes by which a constraint names a resource. */
export const RESOURCE_ATTRIBUTES: readonly string[] = ["rsc", "with-rsc", "first", "then"];

/** Returns the constraints, members of resource sets and members of tags that name the id. */
export function referencesTo(draft: Draft, id: string): DraftElement[] {
  const constraints = draft.items("constraints");
  const members = [...constraints, ...draft.items("tags")].flatMap((one) =>
    one.all("resource_ref", "obj_ref"),
  );
  return [
    ...constraints.filter((one) => RESOURCE_ATTRIBUTES.some((name) => one.get(name) === id)),
    ...members.filter((one) => one.id === id),
  ];
}

export function constraintsOn(draft: Draft, id: string): readonly string[] {
  const references = referencesTo(draft, id);
  const constraints = draft.items("constraints");
  const found = constraints.filter((one) => one.all().some((part) => references.includes(part)));
  return found.map((one) => one.id);
}

/** A constraint on a member, on an enclosing group or clone, or on a tag affects a resource too. */
export function constraintsAround(draft: Draft, id: string): ReadonlySet<string> {
  const resource = resourceOf(draft, id);
  const ids = [...ancestorsOf(resource), ...resource.all(...RESOURCES)].map((one) => one.id);
  const tags = draft
    .items("tags")
    .filter((tag) => tag.children.some((one) => ids.includes(one.id)));
  return new Set(
    [...ids, ...tags.map((tag) => tag.id)].flatMap((one) => constraintsOn(draft, one)),
  );
}

/**
 * Removes an element, the references to it, and the containers that cannot stay empty. With
 * `keepsPermissions`, access rules that name the element stay.
 */
export function removeWithReferences(
  draft: Draft,
  element: DraftElement,
  options: { readonly keepsPermissions?: boolean } = {},
): void {
  const { parent } = element;
  if (parent === null) return;
  element.remove();
  for (const { id } of element.all(...RESOURCES, "tag", "template")) {
    for (const reference of referencesTo(draft, id))
      removeWithReferences(draft, reference, options);
    removeFromLevels(draft, id);
    if (options.keepsPermissions === true) continue;
    for (const permission of draft.items("acls").flatMap((one) => one.named("acl_permission")))
      if (permission.get("reference") === id) permission.remove();
  }
  if (isLeftEmpty(parent, element)) removeWithReferences(draft, parent, options);
}

/**
 * Runs a removal, and refuses it if it takes away a set, pair or rule that a remaining element
 * uses through `id-ref`. That element would lose its settings.
 * @throws Refusal
 */
export function keepingSharedParts(draft: Draft, remove: () => void): void {
  const isResolved = (one: DraftElement): boolean => draft.find(one.get("id-ref")!) !== undefined;
  const references = (): DraftElement[] =>
    draft.configuration.all().filter((one) => one.get("id-ref") !== undefined);
  const resolved = new Set(references().filter(isResolved));
  remove();
  const broken = references().find((one) => resolved.has(one) && !isResolved(one));
  if (broken === undefined) return;
  const [user, part] = [broken.parent?.id, broken.get("id-ref")];
  refuse("invalid", `${user} uses ${part} through id-ref: give ${user} its own copy first`);
}

export function isLeftEmpty(parent: DraftElement, removed: DraftElement): boolean {
  if (CLONES.includes(parent.name)) return parent.named(...RESOURCES).length === 0;
  const needsMember = ["group", "tag", "resource_set"].includes(parent.name);
  return (needsMember || parent.name.startsWith("rsc_")) && parent.named(removed.name).length === 0;
}

function removeFromLevels(draft: Draft, device: string): void {
  for (const level of draft.items("fencing-topology")) {
    const left = (level.get("devices") ?? "").split(",").filter((one) => one !== device);
    if (left.length === 0) level.remove();
    else level.attributes.set("devices", left.join(","));
  }
}
