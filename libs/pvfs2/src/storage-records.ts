/**
 * Remembers the storage space of each server, so that no server starts on an empty or foreign disk.
 * The records are a replicated document, so that replacing or reverting the CIB keeps them.
 */
import type { Cib } from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import { type ClusterPart, clusterParts } from "./cib-resources.ts";

export const STORAGE_DOCUMENT = "storage-spaces";
/** The record of a server that has a storage space whose id is not known yet. */
export const UNIDENTIFIED = "unidentified";
/** The record of a server whose storage an administrator has replaced. */
export const REPLACED = "replaced";

/**
 * The id of each storage space, both by resource and by `IP:PORT`, so that either can change. A
 * server without a record may create its space.
 */
export type StorageRecords = ReadonlyMap<string, string>;

/** The ids in a server's metadata and data directories; empty where there is none. */
export interface FoundStorage {
  readonly resource: string;
  readonly metaId: string;
  readonly dataId: string;
}

/** `known`: the recorded space. `existing`: may adopt a space. `new`: may also create one. */
export type StorageVerdict = "known" | "existing" | "new";

/** Returns the records of a document, with both keys of each server that has one. */
export function storageRecords(text: string | undefined, cib: Cib): StorageRecords {
  const records = new Map(parseStorageRecords(text ?? ""));
  for (const keys of clusterParts(cib).daemons.map(keysOf)) {
    const [id] = keys.flatMap((key) => records.get(key) ?? []);
    if (id !== undefined) for (const key of keys) records.set(key, id);
  }
  return records;
}

/** Adds the servers without a record, which may have run and so must not create a space. */
export function withExistingServers(records: StorageRecords, cib: Cib): StorageRecords {
  const keys = clusterParts(cib).daemons.flatMap(keysOf);
  return new Map([
    ...records,
    ...keys.map((key) => [key, records.get(key) ?? UNIDENTIFIED] as const),
  ]);
}

export function withStorageRecord(
  records: StorageRecords,
  { resource, id }: { readonly resource: string; readonly id: string },
  cib: Cib,
): StorageRecords {
  const daemon = clusterParts(cib).daemons.find((one) => one.id === resource);
  const keys = daemon === undefined ? [resource] : keysOf(daemon);
  return new Map([...records, ...keys.map((key) => [key, id] as const)]);
}

/** An incomplete line never lets a server create a space. */
export function parseStorageRecords(text: string): StorageRecords {
  const lines = [...text.matchAll(/^(\S+)(?: (\S+))?/gm)];
  return new Map(lines.map(([, key = "", id = UNIDENTIFIED]) => [key, id]));
}

export function storageText(records: Iterable<readonly [string, string]>): string {
  return [...records].map(([key, id]) => `${key} ${id}\n`).join("");
}

/** Decides whether a server may use the storage that it has found. The error is an exit reason. */
export function judgeStorage(
  records: StorageRecords,
  { resource, metaId, dataId }: FoundStorage,
  cib: Cib,
): Result<StorageVerdict, string> {
  const recorded = records.get(resource);
  if (metaId === recorded && dataId === recorded) return ok("known");
  const owner = clusterParts(cib).daemons.find(
    ({ id }) => id !== resource && [metaId, dataId].some((found) => found === records.get(id)),
  );
  if (owner !== undefined) {
    return err(
      `the storage belongs to ${owner.id}. Attach the right disk. Only if the resources have ` +
        "swapped their names, run `quorate resource accept-disk` for both",
    );
  }
  if (recorded === undefined || recorded === REPLACED) return ok("new");
  if (recorded === UNIDENTIFIED) return ok("existing");
  return err(
    "the storage is empty or foreign. Attach the right disk, or accept this one (restored, or " +
      `empty) with: quorate resource accept-disk ${resource}`,
  );
}

export function keysOf({
  id,
  parameters,
}: Pick<ClusterPart, "id" | "parameters">): readonly string[] {
  const address = `${parameters.get("ip") ?? ""}:${parameters.get("port") || "3334"}`;
  return /^[\w.-]+:\d+$/.test(address) ? [id, address] : [id];
}
