/**
 * Node attributes that agents keep for each other, such as how far each replica has got:
 * `attrd_updater
 * --private`. They are transient attributes under names that nobody else uses, so every version of
 * Quorate carries them to all nodes, and a restart of the node ends them. But no CIB that is given
 * out has them, no decision sees them, and none is made because of them.
 */
import { type Cib, type XmlElement, attribute, child, children, withSection } from "@quorate/cib";
import type { Command } from "@quorate/replica";

const PREFIX = "#private:";

/** Under which it is stored. */
export function privateName(name: string): string {
  return `${PREFIX}${name}`;
}

export function isPrivateNote(command: Command): boolean {
  return command.kind === "attribute" && command.name.startsWith(PREFIX);
}

/** The same document when there are none. */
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

/** The same element when no child is another one. */
function mapped(element: XmlElement, change: (one: XmlElement) => XmlElement): XmlElement {
  const changed = element.children.map(change);
  const isSame = changed.every((one, index) => one === element.children[index]);
  return isSame ? element : { ...element, children: changed };
}
