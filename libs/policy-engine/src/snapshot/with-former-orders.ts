/** Adds the orders that a recent change has removed to the scheduler's input. */
import { type Cib, type XmlElement, configurationOf, withSection } from "@quorate/cib";
import { withFormerUses } from "@quorate/interlock";
import type { FormerOrder, Replica } from "@quorate/replica";

/** Readers cache their work by configuration section, so an equal one must be the same object. */
const LATEST = new WeakMap<readonly FormerOrder[], { source: XmlElement; result: XmlElement }>();

export function withFormerOrders(cib: Cib, { notes }: Pick<Replica, "notes">): Cib {
  const { formerOrders } = notes;
  if (formerOrders.length === 0) return cib;
  const source = configurationOf(cib.root);
  let known = LATEST.get(formerOrders);
  if (known?.source !== source) {
    known = { source, result: withFormerUses(source, formerOrders) };
    LATEST.set(formerOrders, known);
  }
  return { ...cib, root: withSection(cib.root, known.result) };
}
