/**
 * Validates a tree against the newest CIB schema: structure, values, ids, references and option
 * names. Reports all problems at once, each with its path and source position. The rules come from
 * Pacemaker's published schema (pacemaker-3.9).
 */
import type { Issue } from "@quorate/core";
import { CONFIGURATION_SCHEMA } from "../schema/schema-configuration.ts";
import { STATUS_SCHEMA } from "../schema/schema-status.ts";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";
import { checkFailureDomains } from "./check-failure-domains.ts";
import { checkOptionSet } from "./check-options.ts";
import { checkPreferredTag } from "./check-preferred-node-tag.ts";
import { checkReferences, collect } from "./check-references.ts";
import { checkSizes } from "./check-sizes.ts";
import { checkStructure } from "./check-structure.ts";
import { IssueList, walk } from "./issue-list.ts";
import type { Position } from "./issue-list.ts";

export interface CheckOptions {
  /**
   * Severity of unknown option names (a misspelling, or an agent's private option). Default
   * "warning".
   */
  readonly unknownNames?: "warning" | "error";
  /** Set to false to skip the status section, which is by far the largest. Default true. */
  readonly status?: boolean;
}

/**
 * Validates the CIB and returns the issues found. The CIB is usable if no issue is an error. With
 * `validate-with="none"`, only the size limits are checked.
 */
export function checkCib(root: XmlElement, options: CheckOptions = {}): Issue[] {
  const issues = new IssueList();
  const top: Position = { element: root, above: null };
  if (root.name !== "cib") {
    issues.add("error", top, `the document element is <${root.name}>; expected <cib>`);
    return issues.list();
  }
  checkSizes(top, issues);
  if (attribute(root, "validate-with") === "none") return issues.list();
  checkStructure(top, CONFIGURATION_SCHEMA, { issues, lenient: false, stopAt: "status" });
  for (const section of root.children) {
    const position = { element: section, above: top };
    if (section.name === "configuration")
      checkConfiguration(position, issues, options.unknownNames ?? "warning");
    else if (section.name === "status" && options.status !== false)
      checkStructure(position, STATUS_SCHEMA, { issues, lenient: true });
  }
  return issues.list();
}

function checkConfiguration(
  position: Position,
  issues: IssueList,
  unknownNames: "warning" | "error",
): void {
  const positions: Position[] = [];
  walk(position, (found) => positions.push(found));
  const known = collect(positions, issues);
  for (const found of positions) {
    checkReferences(found, known, issues);
    checkPreferredTag(found, known, issues);
    checkOptionSet(found, { issues, unknownNames });
  }
  checkFailureDomains(positions, issues);
}
