/**
 * Private node attributes (`attrd_updater --private`), which agents use to share data such as
 * replication positions. Private attributes are stored as transient attributes with a reserved
 * prefix, so every Quorate version replicates them and a reboot clears them. They are hidden from
 * clients and the scheduler, and never trigger a scheduler run.
 */
import { type Cib, type XmlElement, attribute, child, children, withSection } from "@quorate/cib";
import type { Command } from "@quorate/replica";

const PREFIX = "#private:";

/** Returns the name under which a private attribute is stored. */
export function privateName(name: string): string {
  return `${PREFIX}${name}`;
}

export function isPrivateNote(command: Command): boolean {
  return command.kind === "attribute" && command.name.startsWith(PREFIX);
}

/**
 * Returns the document without private attributes. If the document has none, the same object is
 * returned.
 */
export function withoutPrivateAttributes<Document extends Pick<Cib, "root">>(
  document: Document,
): Document {
  const status = child(document.root, "status");
  if (status === null) return document;
  const seen = mapped(status, (state) => mapped(state, withoutPairs));
  return seen === status ? document : { ...document, root: withSection(document.root, seen) };
}

function withoutPairs(element: XmlElement): XmlElement {
  if (element.name !== "transient_attributes") return element;
  return mapped(element, (set) => {
    if (!children(set, "nvpair").some(isPrivate)) return set;
    return { ...set, children: set.children.filter((pair) => !isPrivate(pair)) };
  });
}

function isPrivate(pair: XmlElement): boolean {
  return attribute(pair, "name")?.startsWith(PREFIX) === true;
}

/** Maps the children, and returns the same element if none of them changed. */
function mapped(element: XmlElement, change: (one: XmlElement) => XmlElement): XmlElement {
  const changed = element.children.map(change);
  const isSame = changed.every((one, index) => one === element.children[index]);
  return isSame ? element : { ...element, children: changed };
}
