/**
 * Chooses the id and the handle ranges of a file system. Every storage space records the id and
 * holds handles from its ranges, so neither may change once a server has started.
 */
import { type Result, err, ok } from "@quorate/core";
import { type FileSystemDescription, storageOf } from "./cluster-description.ts";
import { aliasOf } from "./generate-cib.ts";
import { handleRanges, rangesAbove } from "./handle-ranges.ts";
import { type ConfOption, readConfText } from "./parse-conf.ts";
import { type ConfFile, type Pvfs2Server, readPvfs2Config } from "./pvfs2-config.ts";
import { pathsOf, plainPath } from "./storage-paths.ts";

export interface ServerRange {
  readonly alias: string;
  /** One or more extents, such as `3-100` or `3-100,200-300`. */
  readonly range: string;
}

export interface FileSystemLayout {
  readonly id: string;
  readonly rootHandle: string;
  readonly meta: readonly ServerRange[];
  readonly data: readonly ServerRange[];
  /** The aliases of the servers that an existing file system gains. */
  readonly added: readonly string[];
}

/** The same description always gives the same layout, so that each node can generate it. */
export function newLayout({ name, port, servers }: FileSystemDescription): FileSystemLayout {
  const aliases = servers.map((server) => aliasOf(server, port));
  const { meta, data } = handleRanges(aliases.length);
  return {
    id: String(identityOf([name, ...aliases].join(" "))),
    rootHandle: "1048576",
    meta: assign(aliases, meta),
    data: assign(aliases, data),
    added: [],
  };
}

/**
 * Returns the layout of an existing configuration, or the reasons why the description does not fit
 * it. An added server gets an unused data range and no metadata range, as OrangeFS's FAQ describes.
 */
export function keptLayout(
  description: FileSystemDescription,
  existing: ConfFile,
): Result<FileSystemLayout, readonly string[]> {
  const { servers, fileSystems, findings, includes } = readPvfs2Config([existing]);
  if (findings.length > 0) return err(findings.map(({ message }) => message));
  if (includes.length > 0) return err(["it includes other files, which are not read"]);
  const names = fileSystems.map(({ name }) => name ?? "(unnamed)").join(" and ");
  if (names !== description.name) {
    return err([`it defines ${names || "no file system"}; expected ${description.name}`]);
  }
  const conflicts = servers.flatMap((server, at) => serverConflict(server, at, description) ?? []);
  if (conflicts.length > 0) return err(conflicts);

  const { options } = readConfText(existing.text);
  const id = valuesOf(options, "filesystem", "id").at(-1)?.[0];
  const rootHandle = valuesOf(options, "filesystem", "roothandle").at(-1)?.[0];
  const meta = rangesIn(options, "metahandleranges");
  const data = rangesIn(options, "datahandleranges");
  if (id === undefined || rootHandle === undefined || meta.length === 0 || data.length === 0) {
    return err(["expected ID, RootHandle, <MetaHandleRanges> and <DataHandleRanges>"]);
  }
  const used = [...meta, ...data].map(({ range }) => range);
  const unreadable = used.find((range) => !range.split(",").every((one) => EXTENT.test(one)));
  if (unreadable !== undefined) return err([`expected a range such as 3-100, got "${unreadable}"`]);

  const added = description.servers
    .slice(servers.length)
    .map((server) => aliasOf(server, description.port));
  const unused = rangesAbove(used, added.length);
  if (unused === null) return err(["its ranges leave no handles for another server"]);
  return ok({ id, rootHandle, meta, data: [...data, ...assign(added, unused)], added });
}

/** Returns the options of `existing` that `generated` lacks or sets to another value. */
export function droppedOptions(texts: {
  readonly existing: string;
  readonly generated: string;
}): readonly ConfOption[] {
  const keyOf = ({ section, name, values }: ConfOption): string =>
    [section.name, name.toLowerCase(), ...values].join(" ");
  const kept = new Set(readConfText(texts.generated).options.map(keyOf));
  return readConfText(texts.existing).options.filter((option) => !kept.has(keyOf(option)));
}

const EXTENT = /^\d{1,20}(?:-\d{1,20})?$/;

/** The order matters too, because the CIB names a server's resources after its position. */
function serverConflict(
  existing: Pvfs2Server,
  at: number,
  { servers, port }: FileSystemDescription,
): string | null {
  const { alias } = existing;
  const position = servers.findIndex((server) => aliasOf(server, port) === alias);
  if (position < 0) return `${alias} is not in the description: its data would be unreachable`;
  if (position !== at) return `${alias} must remain servers[${at}]: add new servers at the end`;
  const { data, meta } = storageOf(servers[at]!);
  const paths = pathsOf(existing).map(({ path }) => path);
  const wanted = [data, meta].map(plainPath).join(" and ");
  if (paths.join(" and ") === wanted) return null;
  return `${alias} has its storage in ${paths.join(" and ") || "an unknown place"}, not ${wanted}`;
}

function rangesIn(options: readonly ConfOption[], section: string): readonly ServerRange[] {
  return valuesOf(options, section, "range").map(([alias = "", ...rest]) => ({
    alias,
    range: rest.join(" "),
  }));
}

function valuesOf(
  options: readonly ConfOption[],
  section: string,
  name: string,
): readonly (readonly string[])[] {
  return options
    .filter((option) => option.section.name === section && option.name.toLowerCase() === name)
    .map(({ values }) => values);
}

function assign(aliases: readonly string[], ranges: readonly string[]): readonly ServerRange[] {
  return aliases.map((alias, at) => ({ alias, range: ranges[at]! }));
}

/**
 * Derives the file system id from an FNV-1a hash, so that the id is reproducible. (pvfs2-genconfig
 * picks a random id.)
 */
function identityOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return hash & 0x7fffffff || 1;
}
