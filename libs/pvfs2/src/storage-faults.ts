/**
 * Remembers that a server's disk was full, has refused writes or has died, until an administrator
 * acknowledges it. The faults are records of the storage document, under keys that no resource or
 * address has.
 */
import { parseStorageRecords, storageText } from "./storage-records.ts";

/**
 * - `full`: the server was stopped, or not started.
 * - `refused`: files may be damaged.
 * - `dead`: they may be too, and the server may not start. See dead-disks.ts in libs/replica.
 */
export type StorageFault = "full" | "refused" | "dead";

/** The gravest comes last. */
const FAULTS: readonly string[] = ["full", "refused", "dead"];
const PREFIX = "fault/";
/** Stays in the document, so that restoring a backup does not bring the fault back. */
const ACKNOWLEDGED = "acknowledged";

export function isStorageFault(text: string): text is StorageFault {
  return FAULTS.includes(text);
}

/** Returns the unacknowledged fault of each server that has one. */
export function storageFaults(document = ""): ReadonlyMap<string, StorageFault> {
  return new Map(
    [...parseStorageRecords(document)].flatMap(([key, fault]) =>
      key.startsWith(PREFIX) && isStorageFault(fault) ? [[key.slice(PREFIX.length), fault]] : [],
    ),
  );
}

/** Returns the document with this fault, unless the server has a graver one. */
export function withStorageFault(document: string, resource: string, fault: StorageFault): string {
  const known = storageFaults(document).get(resource) ?? "";
  if (FAULTS.indexOf(known) > FAULTS.indexOf(fault)) return document;
  return withRecord(document, resource, fault);
}

export function withAcknowledgedFault(document: string, resource: string): string {
  return withRecord(document, resource, ACKNOWLEDGED);
}

function withRecord(document: string, resource: string, value: string): string {
  return storageText(new Map(parseStorageRecords(document)).set(PREFIX + resource, value));
}
