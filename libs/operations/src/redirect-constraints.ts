/**
 * When a resource joins a group or clone, rewrites the resource's constraints to name the group or
 * clone, as crmsh does. A constraint on a resource inside a clone would have no effect.
 */
import { type XmlElement, attribute, withAttribute, withChildren } from "@quorate/cib";
import { type Draft, draftOf, elementOf } from "./draft.ts";
import { RESOURCE_ATTRIBUTES } from "./references.ts";

export function redirectConstraints(
  draft: Draft,
  members: ReadonlySet<string>,
  holder: string,
): void {
  for (const constraint of draft.items("constraints"))
    constraint.replaceBy(redirectConstraint(elementOf(constraint), members, holder).map(draftOf));
}

/**
 * Rewrites a constraint so that it names `holder`, the id of a group or clone, instead of any
 * resource in `members`. Returns an empty list if the constraint would then only relate `holder` to
 * itself.
 */
export function redirectConstraint(
  constraint: XmlElement,
  members: ReadonlySet<string>,
  holder: string,
): XmlElement[] {
  const isMember = (id: string | null): boolean => id !== null && members.has(id);
  const names = RESOURCE_ATTRIBUTES.filter((name) => isMember(attribute(constraint, name)));
  let result = names.reduce((one, name) => withAttribute(one, name, holder), constraint);
  const seen = new Set<string>();
  const sets = result.children.map((set) => {
    if (set.name !== "resource_set") return set;
    const references = set.children.flatMap((reference) => {
      const id = attribute(reference, "id");
      const meant = isMember(id) ? withAttribute(reference, "id", holder) : reference;
      const key = attribute(meant, "id") ?? "";
      if (key === holder && seen.has(key)) return [];
      seen.add(key);
      return [meant];
    });
    const isSame = references.every((reference, at) => reference === set.children[at]);
    return isSame && references.length === set.children.length
      ? set
      : withChildren(set, references);
  });
  if (sets.some((set, at) => set !== result.children[at])) {
    const isLeft = ({ name, children }: XmlElement): boolean =>
      name !== "resource_set" || children.length > 0;
    result = withChildren(result, sets.filter(isLeft));
  }
  return result !== constraint && tiesToItself(result, seen) ? [] : [result];
}

function tiesToItself(constraint: XmlElement, inSets: ReadonlySet<string>): boolean {
  if (!["rsc_colocation", "rsc_order"].includes(constraint.name)) return false;
  if (inSets.size > 0) return inSets.size === 1;
  const [one, other] = RESOURCE_ATTRIBUTES.flatMap((name) => attribute(constraint, name) ?? []);
  return one === other;
}
