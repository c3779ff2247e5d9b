/** Limits the XML that a running cluster takes in one change. */
import { type Issue, QuorateError } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { memoized } from "../xml/memoize.ts";
import { serializeXml } from "../xml/serialize-xml.ts";
import { liveIssue } from "./issue-for-element.ts";

const MIB = 1_048_576;
/** In characters. A storage target with its pool and its constraints takes about 2,500. */
export const CHANGE_LENGTH_MAX: number = 16 * MIB;
/** Room for the tags of the document and its sections. */
const FRAME_LENGTH = 4_096;
const ADVICE = "Move repeated settings into templates or defaults";

/**
 * Refuses a change that is too large, without parsing it. A status section does not count.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
export function requireLoadableSize(xml: string): void {
  if (xml.length <= CHANGE_LENGTH_MAX) return;
  const end = xml.lastIndexOf("</configuration>");
  const length = end < 0 ? xml.length : end;
  if (length <= CHANGE_LENGTH_MAX) return;
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `the configuration is too large: ${Math.ceil((10 * length) / MIB) / 10} MiB of XML, and the ` +
      `limit is ${CHANGE_LENGTH_MAX / MIB} MiB. ${ADVICE}`,
  );
}

/** Keeps small changes from growing a configuration until its backup cannot be restored. */
export function lengthErrors(configuration: XmlElement): readonly Issue[] {
  const length = configuration.children.reduce(
    (sum, one) => sum + sectionLength(one),
    FRAME_LENGTH,
  );
  if (length <= CHANGE_LENGTH_MAX) return [];
  const problem = `the configuration exceeds ${CHANGE_LENGTH_MAX / MIB} MiB of XML`;
  return [liveIssue("error", configuration, `${problem}. ${ADVICE}`)];
}

const entryLength = memoized((entry) => serializeXml(entry).length);
const sectionLength = memoized(({ children }) =>
  children.reduce((sum, entry) => sum + entryLength(entry), 0),
);
