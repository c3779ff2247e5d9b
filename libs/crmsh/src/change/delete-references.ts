/** Deletes elements from a configuration, together with the references to them. */
import { type XmlElement, attribute, children, withChildren } from "@quorate/cib";
import { MEMBER } from "../read/element-with-source-position.ts";
import { membersOf } from "./flatten-resources.ts";

type Sections = ReadonlyMap<string, readonly XmlElement[]>;

interface Remains {
  readonly sections: Sections;
  /**
   * The deleted fence devices that a fencing level still uses. These devices are reported to the
   * user, because silently removing a device from a level would weaken the level.
   */
  readonly devices: readonly { readonly device: string; readonly target: string }[];
}

/**
 * Deletes the elements in `ids` and removes them from constraints and tags. A constraint or tag
 * with too few members left is deleted too.
 */
export function withoutReferences(sections: Sections, ids: ReadonlySet<string>): Remains {
  const gone = new Set(ids);
  const all = sections.get("resources") ?? [];
  const emptied = (holder: XmlElement): boolean => {
    const members = membersOf(holder);
    return members.length > 0 && members.every((member) => gone.has(member));
  };
  for (let count = -1; count !== gone.size;) {
    count = gone.size;
    for (const holder of all.filter(emptied)) gone.add(attribute(holder, "id") ?? "");
  }
  const isGone = (element: XmlElement): boolean => gone.has(attribute(element, "id") ?? "");
  const result = new Map<string, readonly XmlElement[]>();
  for (const [name, entries] of sections) {
    // Node ids are not XML ids, so a node can have the same id as a deleted element
    const left = name === "nodes" ? entries : entries.filter((entry) => !isGone(entry));
    if (name === "resources") {
      result.set(
        name,
        left.map((one) => without(one, MEMBER, isGone)),
      );
    } else if (name === "constraints") {
      result.set(
        name,
        left.flatMap((constraint) => remainingConstraint(constraint, gone)),
      );
    } else if (name === "tags") {
      const tags = left.map((tag) => without(tag, "obj_ref", isGone));
      result.set(
        name,
        tags.filter((tag) => tag.children.length > 0),
      );
    } else {
      result.set(name, left);
    }
  }
  const devices = (sections.get("fencing-topology") ?? []).flatMap((level) =>
    (attribute(level, "devices") ?? "")
      .split(",")
      .filter((device) => gone.has(device))
      .map((device) => ({ device, target: attribute(level, "target") ?? "nodes" })),
  );
  return { sections: result, devices };
}

const SUBJECTS: readonly string[] = ["rsc", "with-rsc", "first", "then"];

function remainingConstraint(constraint: XmlElement, gone: ReadonlySet<string>): XmlElement[] {
  if (SUBJECTS.some((name) => gone.has(attribute(constraint, name) ?? ""))) return [];
  const sets = children(constraint, "resource_set");
  if (sets.length === 0) return [constraint];
  const isGone = (reference: XmlElement): boolean => gone.has(attribute(reference, "id") ?? "");
  const rest = constraint.children
    .map((inner) =>
      inner.name === "resource_set" ? without(inner, "resource_ref", isGone) : inner,
    )
    .filter(
      (inner) =>
        inner.name !== "resource_set" ||
        inner.children.length > 0 ||
        attribute(inner, "id-ref") !== null,
    );
  if (rest.every((inner, at) => inner === constraint.children[at])) return [constraint];
  const left = rest.flatMap((inner) => children(inner, "resource_ref")).length;
  const least = ["rsc_colocation", "rsc_order"].includes(constraint.name) ? 2 : 1;
  return left < least ? [] : [withChildren(constraint, rest)];
}

function without(
  element: XmlElement,
  name: string,
  isGone: (inner: XmlElement) => boolean,
): XmlElement {
  const kept = element.children.filter((inner) => inner.name !== name || !isGone(inner));
  return kept.length === element.children.length ? element : withChildren(element, kept);
}
