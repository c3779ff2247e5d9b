/**
 * Derives from a resource's record what its agent must find on the disk, and what it writes there.
 * Source: docs/internals/disks.md.
 */
import { DISK_RECORDS_LEVEL } from "@quorate/core";
import {
  DISK_MINIMUM_META,
  DISK_NUMBER_META,
  DISK_OWN_META,
  DISK_REQUIRED_META,
  type Operation,
  grantedDisk,
} from "@quorate/executor";
import { readDiskUse, uuidOf } from "@quorate/ocf";
import {
  type DiskRecord,
  type Replica,
  configuredDevices,
  configuredId,
  numberOf,
  staysOnDisk,
} from "@quorate/replica";

type Subject = Pick<Operation, "resource" | "parameters">;

/** Returns the record whose UUID binds the resource. An edit of `device` ends that. */
export function bindingRecord(replica: Replica, subject: Subject): DiskRecord | undefined {
  const record = recordOf(replica, subject);
  if (record === undefined) return undefined;
  const devices = configuredDevices(replica.cib).get(configuredId(subject.resource));
  return devices?.values.includes(record.device) === true ? record : undefined;
}

/** Returns the meta attributes that allow only the file system of this report. */
export function requiring(disk: string): Operation["meta"] {
  return { [DISK_REQUIRED_META]: `uuid=${uuidOf(disk)}` };
}

/** Returns the meta attributes that refuse an older copy of the file system of this report. */
export function minimumFor(replica: Replica, subject: Subject, disk: string): Operation["meta"] {
  const minimum = numberOf(recordOf(replica, subject), uuidOf(disk));
  return minimum === undefined ? {} : { [DISK_MINIMUM_META]: String(minimum) };
}

/** Returns the meta attribute that lets the agent ignore the mounts of other file systems. */
export function ownDiskOf(replica: Replica, subject: Subject): Operation["meta"] {
  const record = bindingRecord(replica, subject);
  // After a disable, a start may get another file system
  return record === undefined || record.wasDisabled ? {} : { [DISK_OWN_META]: uuidOf(record.disk) };
}

/** Call when the operation is sent: the number is that of the entry which has its grant. */
export function withStartNumber(operation: Operation, replica: Replica): Operation {
  const disk = grantedDisk(operation);
  if (replica.featureLevel < DISK_RECORDS_LEVEL || disk === undefined) return operation;
  if (!staysOnDisk(operation.parameters) || readDiskUse(disk).isClustered) return operation;
  const meta = { ...operation.meta, [DISK_NUMBER_META]: String(replica.notes.startNumber) };
  return { ...operation, meta };
}

function recordOf({ notes }: Replica, { resource, parameters }: Subject): DiskRecord | undefined {
  return staysOnDisk(parameters) ? notes.diskRecords.get(configuredId(resource)) : undefined;
}
