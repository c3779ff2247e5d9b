/**
 * Decides whether the DC's side of a split should let the other side win, if only a witness reaches
 * both. The other side's reports no longer arrive, so the DC cannot know whether clients reach it.
 */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { configuredId, historyOf, isActive, isPromotedOn, nodeState } from "@quorate/replica";
import { type NetworkReport, attachmentReport } from "../../node-state/attachment-report.ts";

export interface Sides {
  readonly own: readonly NodeName[];
  readonly other: readonly NodeName[];
}

/**
 * True if only the other side serves. A side whose router still answers keeps its claim, because
 * the other side might otherwise fence the only nodes that clients can reach. A node that has
 * reported a lost carrier does not count as serving.
 */
export function servesOnlyOtherSide(cib: Cib, { own, other }: Sides): boolean {
  const reports = (node: NodeName, wanted: NetworkReport["state"]): boolean =>
    attachmentReport(cib, node).networks?.some(({ state }) => state === wanted) === true;
  if (own.some((node) => reports(node, "router"))) return false;
  const attached = other.filter((node) => !reports(node, "no-carrier"));
  const [ownRoles, otherRoles] = [rolesOn(cib, own), rolesOn(cib, attached)];
  return ownRoles.isSubsetOf(otherRoles) && ownRoles.size < otherRoles.size;
}

/** Returns an entry for each active resource, and another for each promoted one. */
function rolesOn(cib: Cib, nodes: readonly NodeName[]): ReadonlySet<string> {
  const roles = new Set<string>();
  for (const node of nodes) {
    const state = nodeState(cib, node);
    for (const history of state === null ? [] : historyOf(state)) {
      if (attribute(history, "class") === "stonith" || !isActive(history)) continue;
      const id = attribute(history, "id") ?? "";
      roles.add(configuredId(id));
      if (isPromotedOn(cib, id, node)) roles.add(`${configuredId(id)} promoted`);
    }
  }
  return roles;
}
