/** Tells a client's change of the configuration from the notes that agents keep there. Pure. */
import {
  type Cib,
  type XmlElement,
  attribute,
  configurationOf,
  equalElements,
  resourcesOf,
  withChildren,
} from "@quorate/cib";

/** A database's agent writes these in the middle of a switchover. They name its resource. */
const ELECTION_PAIR = /^master-(.+)|^(.+)_SYNC_STATE$/;
const SECTIONS_WITH_NOTES: ReadonlySet<string> = new Set(["crm_config", "nodes"]);
const SETS: ReadonlySet<string> = new Set(["cluster_property_set", "instance_attributes"]);

/** False if only promotion scores and the records of databases differ. */
export function isClientChange(before: Cib, after: Cib): boolean {
  const [old, now] = [configurationOf(before.root), configurationOf(after.root)];
  if (old === now) return false;
  if (old.children.length !== now.children.length) return true;
  const isNote = (name: string): boolean => {
    const [, scored, recorded = scored] = ELECTION_PAIR.exec(name) ?? [];
    return (
      recorded !== undefined &&
      resourcesOf(after.root).some((one) => attribute(one, "id") === recorded)
    );
  };
  return now.children.some((section, at) => {
    const was = old.children[at]!;
    if (section === was) return false;
    const hasNotes = SECTIONS_WITH_NOTES.has(section.name);
    return !hasNotes || !equalElements(withoutNotes(was, isNote), withoutNotes(section, isNote));
  });
}

/** The first such pair may come with a new set. */
function withoutNotes(element: XmlElement, isNote: (name: string) => boolean): XmlElement {
  const others = element.children
    .filter(({ name, attributes }) => name !== "nvpair" || !isNote(attributes["name"] ?? ""))
    .map((inner) => withoutNotes(inner, isNote))
    .filter(({ name, children }) => !SETS.has(name) || children.length > 0);
  return withChildren(element, others);
}
