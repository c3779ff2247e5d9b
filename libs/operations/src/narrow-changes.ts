/**
 * Expresses an edit of settings or constraints as operations that name only the edited elements.
 * Unlike a whole document, they do not conflict with other clients' changes, and they work for a
 * user who may read only a part of the CIB.
 */
import {
  type CibOperation,
  type CibSection,
  type XmlElement,
  attribute,
  child,
  configurationOf,
  makeElement,
  putConstraint,
  sameIdentity,
  serializeXml,
} from "@quorate/cib";

/**
 * Unchanged elements must be the same objects in both trees. Additions precede removals: in the
 * opposite order, a resource could move or start in between.
 */
export function narrowChanges(before: XmlElement, after: XmlElement): readonly CibOperation[] {
  const old = configurationOf(before);
  const edited = (child(after, "configuration")?.children ?? [])
    .map((is) => ({ is, was: child(old, is.name) ?? makeElement(is.name) }))
    .filter(({ was, is }) => was !== is);
  const additions = edited.flatMap(({ was, is }): CibOperation[] => {
    if (is.name === "constraints") return fresh(was, is).map((one) => putConstraint(before, one));
    const added = additionsTo(was, is);
    if (added === null) return [];
    const section = is.name as CibSection;
    return [{ kind: "modify", section, xml: serializeXml(added), allowCreate: false }];
  });
  const removals = edited.flatMap(({ was, is }): CibOperation[] => {
    const removed = removalsFrom(was, is);
    const xml = serializeXml(makeElement(is.name, {}, removed));
    return removed.length === 0 ? [] : [{ kind: "delete", section: is.name as CibSection, xml }];
  });
  return [...additions, ...removals];
}

/** Returns the children of `is` that are not children of `was`. */
function fresh(was: XmlElement, is: XmlElement): readonly XmlElement[] {
  const known = new Set(was.children);
  return is.children.filter((one) => !known.has(one));
}

function additionsTo(was: XmlElement, is: XmlElement): XmlElement | null {
  if (is.name === "nvpair") return is;
  const inner = fresh(was, is).flatMap((one) => {
    const old = was.children.find((other) => sameIdentity(other, one));
    return old === undefined ? one : (additionsTo(old, one) ?? []);
  });
  return inner.length === 0 ? null : { ...referenceTo(is), children: inner };
}

function removalsFrom(was: XmlElement, is: XmlElement): readonly XmlElement[] {
  return fresh(is, was).flatMap((old) => {
    const kept = is.children.find((one) => sameIdentity(one, old));
    if (kept === undefined) return referenceTo(old);
    // A changed constraint is replaced as a whole
    return is.name === "constraints" ? [] : removalsFrom(old, kept);
  });
}

function referenceTo(element: XmlElement): XmlElement {
  const id = attribute(element, "id");
  return makeElement(element.name, id === null ? {} : { id });
}
