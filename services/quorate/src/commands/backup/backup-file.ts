/**
 * The backup file format: an ordinary CIB with an empty status section, preceded by a header that
 * records its origin. Pure.
 */
import {
  type Cib,
  formatVersion,
  makeElement,
  maskedValueErrors,
  serializeXml,
  withAttributes,
  withSection,
} from "@quorate/cib";

/** The metadata in a backup's header. */
export interface BackupOrigin {
  readonly cluster: string;
  readonly atMs: number;
  readonly nodes: readonly string[];
  readonly featureLevel: number;
  /** The Quorate version that wrote the backup. */
  readonly program: string;
  /**
   * True if the backup is incomplete, because the role of the user who created it could not read
   * the whole CIB.
   */
  readonly isPartial: boolean;
}

/**
 * The attributes of <cib> that describe runtime state. A backup omits them, so that a restore
 * cannot bring back stale values.
 */
const RUNTIME_ATTRIBUTES = { "have-quorum": null, "dc-uuid": null, "execution-date": null };

/** Describes whether the backup includes the whole configuration and its secrets. */
export function contentText(cib: Cib, isPartial: boolean): string {
  if (isPartial) return "limited to the part that the role may read, without passwords";
  const count = maskedValueErrors(cib.root).length;
  if (count === 0) return "including passwords";
  return `without passwords (${count} masked ${count === 1 ? "value" : "values"})`;
}

/** `more` holds further processing instructions. */
export function backupText(cib: Cib, origin: BackupOrigin, more: readonly string[] = []): string {
  const { cluster, atMs, nodes, featureLevel, program, isPartial } = origin;
  const facts = {
    cluster,
    time: new Date(atMs).toISOString(),
    nodes: nodes.join(" "),
    cib: formatVersion(cib.version),
    "feature-level": String(featureLevel),
    program,
    ...(isPartial ? { partial: "true" } : {}),
  };
  const head = serializeXml(makeElement("quorate-backup", facts)).slice(1, -2);
  const root = withSection(withAttributes(cib.root, RUNTIME_ATTRIBUTES), makeElement("status"));
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<!-- Configuration of a Quorate cluster, ${contentText(cib, isPartial)}. To ` +
      `restore: quorate restore FILE -->`,
    `<?${head}?>`,
    ...more,
    serializeXml(root, { indent: true }),
  ].join("\n");
}

export interface ReadOrigin {
  readonly cluster: string;
  /** The timestamp as written in the header, or empty if there is none. */
  readonly time: string;
  readonly isPartial: boolean;
}

/** Parses the backup header. Returns null if the text has none. */
export function originOf(text: string): ReadOrigin | null {
  const [, facts = ""] = /<\?quorate-backup\s([^?]*)\?>/.exec(text) ?? [];
  const valueOf = (name: string): string =>
    new RegExp(`(?:^|\\s)${name}\\s*=\\s*["']([^"']*)["']`).exec(facts)?.[1] ?? "";
  const cluster = valueOf("cluster");
  return cluster === ""
    ? null
    : { cluster, time: valueOf("time"), isPartial: valueOf("partial") === "true" };
}
