/** Checks the labels `failure-domains`. It only warns, because a stored CIB may have any value. */
import {
  DOMAINS_MAX,
  DOMAINS_SYNTAX,
  FAILURE_DOMAINS,
  parseDomains,
} from "../options/failure-domains.ts";
import { attribute, child } from "../xml/element.ts";
import type { IssueList, Position } from "./issue-list.ts";

export function checkFailureDomains(positions: readonly Position[], issues: IssueList): void {
  const known = new Set<string>();
  for (const position of positions) {
    if (attribute(position.element, "name") !== FAILURE_DOMAINS) continue;
    const label = attribute(position.element, "value") ?? "";
    if (label === "") continue;
    const warn = (problem: string): void =>
      issues.add("warning", position, `${FAILURE_DOMAINS}=${JSON.stringify(label)}: ${problem}`);
    const domains = parseDomains(label);
    const wasFew = known.size <= DOMAINS_MAX;
    if (!isRead(position))
      warn(
        "it is ignored here. Set it on a node, or as a resource's meta attribute, without a rule",
      );
    else if (domains === null) warn(DOMAINS_SYNTAX);
    else for (const domain of domains) known.add(domain);
    if (wasFew && known.size > DOMAINS_MAX)
      warn(`a cluster may have at most ${DOMAINS_MAX} failure domains`);
  }
}

function isRead({ above: set }: Position): boolean {
  const owner = set?.above?.element.name;
  if (set === null || owner === "template" || child(set.element, "rule") !== null) return false;
  return set.element.name === (owner === "node" ? "instance_attributes" : "meta_attributes");
}
