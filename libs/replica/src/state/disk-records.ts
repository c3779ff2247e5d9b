/**
 * Records the file system on which each primitive has last run, and the number that its last start
 * has written there. Source: docs/internals/disks.md.
 *
 * Invariant: only a start raises the number of an existing record, because only a start has synced
 * it. A probe or monitor that finds a lower one has found a disk that the cluster has adopted.
 */
import { configurationOf, effectiveMeta, isTrue } from "@quorate/cib";
import { DISK_RECORDS_LEVEL, type NodeName, type ResourceId, type WallMs } from "@quorate/core";
import { type Operation, type OperationResult, isFailure } from "@quorate/executor";
import { readDiskUse, usesDisk, uuidOf } from "@quorate/ocf";
import { configuredDevices } from "./configured-devices.ts";
import { holdersOf } from "./holder-ledger.ts";
import type { DiskRecord } from "./ledger-notes.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import { type Replica, isLost } from "./replica.ts";
import { configuredId } from "./resource-index.ts";

/** The numbers of earlier file systems count again when an edit of `device` is undone. */
const NUMBERS_MAX = 4;

/** False if the parameters allow several disks, or if the disk serves as soon as it is mounted. */
export function staysOnDisk(parameters: Operation["parameters"]): boolean {
  const { force_clones = "", uuid_is_shared = "", fstype, options = "" } = parameters;
  if (isTrue(force_clones) || isTrue(uuid_is_shared) || fstype === "lustre") return false;
  return !/(?:^|,)\s*subvol(?:id)?=/.test(options);
}

export function numberOf(record: DiskRecord | undefined, uuid: string): number | undefined {
  return record?.numbers.find((one) => one.uuid === uuid)?.number;
}

/** Call for every result that is not cancelled, after the ledger has taken it. */
export function noteDiskRecord(
  replica: Replica,
  { node, isClaim }: { readonly node: NodeName; readonly isClaim: boolean },
  result: OperationResult,
): void {
  const { operation, disk, diskNumber } = result;
  if (replica.featureLevel < DISK_RECORDS_LEVEL || !usesDisk(operation.agent)) return;
  const isStart = operation.task === "start";
  if (isFailure(result) || (disk === undefined && !isStart)) return;
  if ((isClaim || !isStart) && !isOfOnlyCopy(replica, node, result)) return;
  const records = replica.notes.diskRecords;
  const id = configuredId(operation.resource);
  if (disk === undefined || readDiskUse(disk).isClustered || !staysOnDisk(operation.parameters))
    return void records.delete(id);
  const [before, uuid] = [records.get(id), uuidOf(disk)];
  const recorded = numberOf(before, uuid) ?? 0;
  const choose = isStart || before === undefined ? Math.max : Math.min;
  records.set(id, {
    device: operation.parameters["device"] ?? "",
    disk,
    numbers: withNumber(before, uuid, choose(recorded, diskNumber ?? recorded)),
  });
}

/** An empty `uuid` accepts whatever the next start finds. */
export function acceptDisk({ notes, cib }: Replica, id: ResourceId, uuid: string): void {
  const device = configuredDevices(cib).get(id)?.values[0];
  if (uuid === "" || device === undefined) return void notes.diskRecords.delete(id);
  const numbers = withNumber(notes.diskRecords.get(id), uuid, 0);
  notes.diskRecords.set(id, { device, disk: `uuid=${uuid}`, numbers });
}

/** Call when the feature level reaches `DISK_RECORDS_LEVEL`. */
export function seedDiskRecords(replica: Replica): void {
  const { lastDisks, diskRecords } = replica.notes;
  for (const [id, [last]] of lastDisks)
    if (last !== undefined && !readDiskUse(last.disk).isClustered)
      diskRecords.set(id, { device: last.device, disk: last.disk, numbers: [] });
  pruneDiskRecords(replica);
}

/** Call after a command that may have removed or disabled a primitive, or ended its holder. */
export function pruneDiskRecords(replica: Replica): void {
  const { notes, cib, ledger } = replica;
  for (const [id, record] of notes.diskRecords) {
    if (configuredDevices(cib).has(id)) noteDisabledDisk(replica, id);
    else {
      passOn(replica, record);
      if (holdersOf(ledger, id).length === 0) notes.diskRecords.delete(id);
    }
  }
}

/** A primitive that has the `device` of a deleted one may be that one under a new name. */
function passOn({ notes, cib }: Replica, record: DiskRecord): void {
  for (const [id, { values }] of configuredDevices(cib))
    if (!notes.diskRecords.has(id) && values.includes(record.device))
      notes.diskRecords.set(id, record);
}

export function noteDisabledDisk({ notes, cib, ledger }: Replica, id: ResourceId): void {
  const record = notes.diskRecords.get(id);
  if (record === undefined || record.wasDisabled || holdersOf(ledger, id).length > 0) return;
  if (!maintenanceSettings(configurationOf(cib.root)).primitives.has(id)) return;
  if (effectiveMeta(cib, id, "target-role")?.toLowerCase() === "stopped")
    notes.diskRecords.set(id, { ...record, wasDisabled: true });
}

/**
 * Call when a transition begins. The clock keeps the numbers above those on the disks when a
 * cluster has lost a part of its log, or has been set up anew.
 */
export function issueStartNumber({ notes, featureLevel }: Replica, atMs: WallMs): void {
  if (featureLevel >= DISK_RECORDS_LEVEL) notes.startNumber = Math.max(notes.startNumber + 1, atMs);
}

/** A history has outdated results too, and the ledger dates a holder by its newest one. */
function isOfOnlyCopy(replica: Replica, node: NodeName, result: OperationResult): boolean {
  const copies = holdersOf(replica.ledger, result.operation.resource).filter(
    (one) => one.grant === undefined && !isLost(replica, one.node),
  );
  return (
    copies.length > 0 &&
    copies.every((one) => one.node === node && result.callId >= (one.callId ?? 0))
  );
}

function withNumber(
  record: DiskRecord | undefined,
  uuid: string,
  number: number,
): DiskRecord["numbers"] {
  const others = (record?.numbers ?? []).filter((one) => one.uuid !== uuid);
  return [...(number > 0 ? [{ uuid, number }] : []), ...others].slice(0, NUMBERS_MAX);
}
