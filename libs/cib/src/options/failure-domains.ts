/**
 * Reads the label `failure-domains` of nodes, fence devices and resources. Only reports may use it.
 * Source: docs/reference/failure-domains.md.
 */
import type { MetaName } from "./option-table.ts";

export const FAILURE_DOMAINS: MetaName = "failure-domains";
export const DOMAINS_MAX = 32;
export const DOMAINS_SYNTAX: string =
  'expected "none", or a list such as room-a,rack-3. ' +
  'A name has up to 40 letters, digits, ".", "_" or "-"';

const NAME = /^[A-Za-z0-9][\w.-]{0,39}$/;
/** The label of a member that outlasts the loss of any domain. */
const NONE = "none";

/** Returns null if the label is empty or invalid. */
export function parseDomains(label: string): readonly string[] | null {
  if (label.trim() === NONE) return [];
  const names = label.split(",").map((name) => name.trim());
  return names.every((name) => NAME.test(name) && name !== NONE) ? names : null;
}
