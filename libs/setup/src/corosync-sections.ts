/**
 * Parses the syntax of corosync.conf: nested sections in braces that contain `key: value` lines.
 */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { COMMENT_LINES } from "./config-lines.ts";
import { lineIssue } from "./imported-cluster-model.ts";

export interface Section {
  /** Dotted section path, such as `totem.interface`. Empty for the top level. */
  readonly path: string;
  readonly line: number;
  readonly items: readonly SectionItem[];
  readonly sections: readonly Section[];
}

export interface SectionItem {
  readonly key: string;
  readonly value: string;
  readonly line: number;
}

interface OpenSection extends Section {
  readonly items: SectionItem[];
  readonly sections: Section[];
}

const ISSUES_MAX = 20;
/** Maximum section nesting. Real files use three levels. */
const DEPTH_MAX = 8;

export function readSections(text: string): Result<Section, readonly Issue[]> {
  const root: OpenSection = { path: "", line: 1, items: [], sections: [] };
  const open: OpenSection[] = [root];
  const issues: Issue[] = [];
  // Corosync allows only whole-line comments
  for (const { line, text: entry } of COMMENT_LINES.valuesOf(text)) {
    if (issues.length >= ISSUES_MAX) break;
    const inner = open.at(-1) ?? root;
    const name = openedSection(entry);
    const colon = entry.indexOf(":");
    if (name !== null) {
      const path = inner.path === "" ? name : `${inner.path}.${name}`;
      if (!entry.endsWith("{")) {
        issues.push(lineIssue(line, path, "unexpected text after {"));
      }
      if (open.length > DEPTH_MAX) return err([lineIssue(line, path, "is nested too deeply")]);
      const section: OpenSection = { path, line, items: [], sections: [] };
      inner.sections.push(section);
      open.push(section);
    } else if (colon > 0) {
      const key = entry.slice(0, colon).trimEnd();
      inner.items.push({ key, value: entry.slice(colon + 1).trimStart(), line });
    } else if (entry !== "}") {
      issues.push(lineIssue(line, inner.path, "expected `SECTION {`, `KEY: VALUE` or `}`"));
    } else if (open.length === 1) issues.push(lineIssue(line, "", "unmatched }"));
    else open.pop();
  }
  const unclosed = open.at(-1);
  if (issues.length === 0 && unclosed !== undefined && unclosed !== root) {
    issues.push(lineIssue(unclosed.line, unclosed.path, "missing closing }"));
  }
  return issues.length > 0 ? err(issues) : ok(root);
}

/** Returns the section name in `totem {` or `totem: {`, or null if the line opens no section. */
function openedSection(entry: string): string | null {
  const brace = entry.indexOf("{");
  if (brace < 0) return null;
  const before = entry.slice(0, brace).trimEnd();
  const name = before.endsWith(":") ? before.slice(0, -1).trimEnd() : before;
  return name.includes(":") ? null : name;
}
