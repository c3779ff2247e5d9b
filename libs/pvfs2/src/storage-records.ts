/**
 * Remembers the storage space of each server, so that no server starts on an empty or foreign disk.
 * The records are a replicated document, so that replacing or reverting the CIB keeps them.
 */
import type { Cib } from "@quorate/cib";
import { type Result, STORAGE_RECORDS_LEVEL, err, ok } from "@quorate/core";
import { clusterParts } from "./cib-resources.ts";

export const STORAGE_DOCUMENT = "storage-spaces";
/** The record of a server that has a storage space whose id is not known yet. */
export const UNIDENTIFIED = "unidentified";

/** The id of a storage space, by resource. A server without a record may create its space. */
export type StorageRecords = ReadonlyMap<string, string>;

/** The ids in a server's metadata and data directories; empty where there is none. */
export interface FoundStorage {
  readonly resource: string;
  readonly metaId: string;
  readonly dataId: string;
}

/** `known`: the recorded space. `existing`: may adopt a space. `new`: may also create one. */
export type StorageVerdict = "known" | "existing" | "new";

/** Until an upgraded cluster has the document, all its servers count as having a space. */
export function storageRecords(
  text: string | undefined,
  { cib, featureLevel }: { readonly cib: Cib; readonly featureLevel: number },
): StorageRecords {
  if (text === undefined && featureLevel < STORAGE_RECORDS_LEVEL)
    return new Map(clusterParts(cib).daemons.map(({ id }) => [id, UNIDENTIFIED]));
  return parseStorageRecords(text ?? "");
}

/** An incomplete line never lets a server create a space. */
export function parseStorageRecords(text: string): StorageRecords {
  const lines = [...text.matchAll(/^(\S+)(?: (\S+))?/gm)];
  return new Map(lines.map(([, resource = "", id = UNIDENTIFIED]) => [resource, id]));
}

export function storageText(records: Iterable<readonly [string, string]>): string {
  return [...records].map(([resource, id]) => `${resource} ${id}\n`).join("");
}

/** Decides whether a server may use the storage that it has found. The error is an exit reason. */
export function judgeStorage(
  records: StorageRecords,
  { resource, metaId, dataId }: FoundStorage,
  cib: Cib,
): Result<StorageVerdict, string> {
  const recorded = records.get(resource);
  if (metaId === recorded && dataId === recorded) return ok("known");
  // The record of a deleted resource must not keep a renamed one from its space
  const owner = clusterParts(cib).daemons.find(
    ({ id }) => id !== resource && [metaId, dataId].some((found) => found === records.get(id)),
  );
  if (owner === undefined && recorded === undefined) return ok("new");
  if (owner === undefined && recorded === UNIDENTIFIED) return ok("existing");
  const found = owner === undefined ? "is empty or foreign" : `belongs to ${owner.id}`;
  return err(
    `the storage ${found}. Attach the right disk, or give up the data with: ` +
      `quorate pvfs2 replace-storage ${resource}`,
  );
}
