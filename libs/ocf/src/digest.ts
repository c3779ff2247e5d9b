/**
 * Digests of operation parameters, used to detect that a resource runs with outdated parameters.
 * The hashed text matches Pacemaker's (digest_calculate_operation in 2.1), so that digests in an
 * existing CIB stay valid.
 */
import { md5Hex } from "./md5.ts";

export interface DigestOptions {
  /**
   * The timeout of a recurring operation, which is part of its digest. Null or absent for a one-off
   * operation.
   */
  readonly recurringTimeoutMs?: number | null;
  /**
   * Limits the digest to these parameters, to compute the restart digest. By default, all are
   * included.
   */
  readonly only?: ReadonlySet<string>;
}

/** Attributes that the scheduler adds to the parameters but that are not agent parameters. */
const NOT_PARAMETERS: ReadonlySet<string> = new Set([
  "id",
  "crm_feature_set",
  "op-digest",
  "on_node",
  "on_node_uuid",
  "pcmk_external_ip",
]);

/**
 * Returns the MD5 (32 hexadecimal digits) of ` <parameters name="value" …/>` plus a newline, with
 * names in byte order. `CRM_meta_*` and the scheduler's own attributes are excluded.
 */
export function operationDigest(
  parameters: Readonly<Record<string, string>>,
  options: DigestOptions = {},
): string {
  const counted = Object.entries(parameters).filter(
    ([name]) => !name.startsWith("CRM_meta_") && !NOT_PARAMETERS.has(name),
  );
  const timeoutMs = options.recurringTimeoutMs ?? null;
  if (timeoutMs !== null) counted.push(["CRM_meta_timeout", String(timeoutMs)]);
  const attributes = counted
    .filter(([name]) => options.only?.has(name) ?? true)
    .toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)))
    .map(([name, value]) => ` ${name}="${escapeValue(value)}"`);
  return digestOf(` <parameters${attributes.join("")}/>\n`);
}

/**
 * Caches digests by the text that is hashed. Most operations share a few such texts, which recur in
 * every scheduler run.
 */
const KNOWN = new Map<string, string>();
const KNOWN_MAX = 20_000;
const KNOWN_LENGTH_MAX = 1_000;

function digestOf(text: string): string {
  const known = KNOWN.get(text);
  if (known !== undefined) return known;
  const digest = md5Hex(text);
  if (KNOWN.size >= KNOWN_MAX) KNOWN.clear();
  if (text.length <= KNOWN_LENGTH_MAX) KNOWN.set(text, digest);
  return digest;
}

const ENTITIES: Readonly<Record<string, string>> = {
  "<": "&lt;",
  ">": "&gt;",
  "&": "&amp;",
  '"': "&quot;",
  "'": "&apos;",
  "\t": "    ",
  "\n": "\\n",
  "\r": "\\r",
};

/** Matches values that need no escaping. Nearly all values match. */
const PLAIN = /^[ !#-%(-;=?-~]*$/;

/**
 * Reproduces Pacemaker's escaping, quirks included: after the first non-ASCII character nothing is
 * escaped, and a `<` or `&` truncates the value.
 */
function escapeValue(value: string): string {
  if (PLAIN.test(value)) return value;
  const plain = /^\p{ASCII}*/u.exec(value)![0];
  const rest = /^[^<&]*/.exec(value.slice(plain.length))![0];
  return Array.from(plain, escapeCharacter).join("") + rest;
}

function escapeCharacter(character: string): string {
  const code = character.charCodeAt(0);
  return (
    ENTITIES[character] ??
    (code < 32 || code === 127 ? `\\${code.toString(8).padStart(3, "0")}` : character)
  );
}
