/** Formats the difference between two versions of the configuration as a unified diff. */
import {
  type XmlElement,
  child,
  configChangeText,
  parseXml,
  serializeXml,
  withChildren,
} from "@quorate/cib";
import type { CibDiff } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import { printConfiguration } from "@quorate/dialects";
import { visibleLine } from "@quorate/terminal";
import { structuredPatch } from "diff";

export interface DiffFormat {
  /** The names of the two versions. */
  readonly from: string;
  readonly to: string;
  /** If false, compares the crmsh text. */
  readonly xml: boolean;
}

/** Enough unchanged lines to show which resource a changed line belongs to. */
const CONTEXT_LINES = 8;
/** Past this number of differing lines, the changes are listed instead. */
const EDITS_MAX = 10_000;

export function diffLines(found: CibDiff, { from, to, xml }: DiffFormat): readonly string[] {
  const [before, after] = [found.fromXml, found.toXml].map((text) => {
    const root = parsed(text);
    return xml ? xmlText(root) : printConfiguration(root).text;
  });
  const options = { context: CONTEXT_LINES, maxEditLength: EDITS_MAX };
  const hunks = structuredPatch(from, to, before!, after!, "", "", options)?.hunks ?? [];
  // Two masked values look alike, so the text cannot show that a secret changed
  const listed = found.changes.filter(
    ({ isMasked, before: was, after: is }) => hunks.length === 0 || (isMasked && was === is),
  );
  return [
    `--- version ${from}`,
    `+++ version ${to}`,
    ...hunks.flatMap(({ lines }) => ["@@", ...lines]),
    ...listed.map((change) => `# ${configChangeText(change)}`),
  ].map(visibleLine);
}

function xmlText(root: XmlElement): string {
  const configuration = child(root, "configuration") ?? root;
  const sections = configuration.children.filter(({ children }) => children.length > 0);
  return `${serializeXml(withChildren(configuration, sections), { indent: true }).trimEnd()}\n`;
}

function parsed(text: string): XmlElement {
  const result = parseXml(text);
  if (result.ok) return result.value;
  throw new QuorateError("QUORATE_WIRE_INVALID", "the node sent a configuration that is not XML");
}
