/**
 * The checks of a change cache their results for each resource and constraint. After a restart or a
 * large load those caches are empty, and filling them at once would hold up the policy loop.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  type XmlElement,
  configurationOf,
  isKnownValid,
  liveErrors,
  makeCib,
  makeElement,
  withChildren,
  withSection,
} from "@quorate/cib";

const ENTRIES_PER_TURN = 250;
const checked = new WeakSet<XmlElement>();

/** Checks the unchecked entries of a CIB in slices, until few are left. */
export async function warmChecks(root: XmlElement): Promise<void> {
  for (const section of configurationOf(root).children) {
    const unchecked = section.children.filter((entry) => !checked.has(entry));
    while (unchecked.length > ENTRIES_PER_TURN) {
      const entries = unchecked.splice(0, ENTRIES_PER_TURN);
      const configuration = makeElement("configuration", {}, [withChildren(section, entries)]);
      const { root: slice } = makeCib(withSection(root, configuration));
      isKnownValid(slice);
      liveErrors(slice);
      for (const entry of entries) checked.add(entry);
      await nextTurn();
    }
  }
}
