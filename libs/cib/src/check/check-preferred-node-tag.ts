/** Checks that `quorate-prefer-tag` names a tag that contains nodes. */
import { PREFER_TAG, parsePreferredTag } from "../options/preferred-node-tag.ts";
import { attribute } from "../xml/element.ts";
import type { Definitions } from "./check-references.ts";
import type { IssueList, Position } from "./issue-list.ts";

export function checkPreferredTag(position: Position, known: Definitions, issues: IssueList): void {
  const { element, above } = position;
  if (above?.element.name !== "meta_attributes" || attribute(element, "name") !== PREFER_TAG)
    return;
  const value = attribute(element, "value") ?? "";
  // An empty value is valid: it cancels a tag preference inherited from rsc_defaults or the group.
  if (value === "" || value.toLowerCase() === "#default") return;
  const problem = problemOf(value, known);
  if (problem !== null)
    issues.add("warning", position, `${PREFER_TAG}=${JSON.stringify(value)}: ${problem}`);
}

function problemOf(value: string, { tags, nodes }: Definitions): string | null {
  const preferred = parsePreferredTag(value);
  if (preferred === null)
    return "expected a tag, or TAG:SCORE such as ssd:100; the preference is ignored";
  const tagged = tags.get(preferred.tag);
  if (tagged === undefined) return `tag ${preferred.tag} does not exist; the preference is ignored`;
  const hasNode = nodes.size === 0 || tagged.some((name) => nodes.has(name.toLowerCase()));
  return hasNode ? null : `tag ${preferred.tag} contains no nodes; the preference is ignored`;
}
