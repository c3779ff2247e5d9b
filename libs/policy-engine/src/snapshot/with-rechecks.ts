/**
 * Makes the probes due that follow maintenance, a failed migration, or the crash of a guest.
 * Source: docs/adr/0044-unverified-states.md.
 */
import {
  type Cib,
  RECHECK_ATTRIBUTE,
  UNVERIFIED_ATTRIBUTE,
  type XmlElement,
  child,
  withAttributes,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type Rechecks,
  changeNodeState,
  historyOf,
  needsRecheck,
  withHistory,
} from "@quorate/replica";

export function withRechecks(cib: Cib, rechecks: Rechecks): Cib {
  if (rechecks.primitives.size + rechecks.nodes.size === 0) return cib;
  return changeHistories(cib, (history, node) => {
    if (history.children.length === 0 || !needsRecheck(rechecks, node, history)) return history;
    return withAttributes(withProbeDue(history), { [RECHECK_ATTRIBUTE]: "first" });
  });
}

/** The mark covers failures too, because the scheduler repeats no probe that is newer than it. */
export function withProbeDue(history: XmlElement): XmlElement {
  const callIds = history.children.map(({ attributes }) => Number(attributes["call-id"]));
  return withAttributes(history, { [UNVERIFIED_ATTRIBUTE]: `${Math.max(...callIds)}:0` });
}

function changeHistories(
  cib: Cib,
  change: (history: XmlElement, node: NodeName) => XmlElement,
): Cib {
  return (child(cib.root, "status")?.children ?? []).reduce((changed, state) => {
    const node = state.attributes["uname"] ?? "";
    const before = historyOf(state);
    const after = before.map((history) => change(history, node));
    if (after.every((one, at) => one === before[at])) return changed;
    return changeNodeState(changed, node, () => withHistory(state, after));
  }, cib);
}
