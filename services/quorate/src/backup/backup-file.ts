/**
 * The file that `quorate backup` writes: a CIB without its status section, as every command reads
 * one, and above it where it comes from. Pure.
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

/** Where a backup comes from. */
export interface BackupOrigin {
  readonly cluster: string;
  readonly atMs: number;
  readonly nodes: readonly string[];
  readonly featureLevel: number;
  /** Version of the program that wrote it. */
  readonly program: string;
  /** True if the role of its author hid some elements of the CIB. */
  readonly isPartial: boolean;
}

/** What the cluster says of the moment, and no backup should bring back. */
const OF_THE_MOMENT = { "have-quorum": null, "dc-uuid": null, "execution-date": null };

/** Says whether the backup has the whole configuration and its secrets. */
export function contentText(cib: Cib, isPartial: boolean): string {
  if (isPartial) return "but only the part that the role may read, and without passwords";
  const count = maskedValueErrors(cib.root).length;
  if (count === 0) return "with its passwords";
  return `without passwords (${count} masked ${count === 1 ? "value" : "values"})`;
}

export function backupText(cib: Cib, origin: BackupOrigin): string {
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
  const root = withSection(withAttributes(cib.root, OF_THE_MOMENT), makeElement("status"));
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<!-- Configuration of a Quorate cluster, ${contentText(cib, isPartial)}. Back with: quorate restore FILE -->`,
    `<?${head}?>`,
    serializeXml(root, { indent: true }),
  ].join("\n");
}

export interface ReadOrigin {
  readonly cluster: string;
  /** As it stands there; "" when it does not. */
  readonly time: string;
  readonly isPartial: boolean;
}

/** Null: the text was not written by `quorate backup`, or what stands above the CIB is gone. */
export function originOf(text: string): ReadOrigin | null {
  const [, facts = ""] = /<\?quorate-backup\s([^?]*)\?>/.exec(text) ?? [];
  const valueOf = (name: string): string =>
    new RegExp(`(?:^|\\s)${name}\\s*=\\s*["']([^"']*)["']`).exec(facts)?.[1] ?? "";
  const cluster = valueOf("cluster");
  return cluster === ""
    ? null
    : { cluster, time: valueOf("time"), isPartial: valueOf("partial") === "true" };
}
