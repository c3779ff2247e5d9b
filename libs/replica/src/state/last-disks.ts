/**
 * The disk that each primitive has last had mounted on each node. The next start is granted that
 * disk, so a failover needs no further round trip. A wrong entry costs that round trip, and the
 * exemption of a copy from before the upgrade.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import { readDiskUse, uuidOf } from "@quorate/ocf";
import { holdersOf } from "./holder-ledger.ts";
import type { LastDisk } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";

/** Prefers a disk that was mounted from the same `device`, and then one on the same node. */
export function lastDisk(
  { notes }: Pick<Replica, "notes">,
  resource: ResourceId,
  { node, device }: Pick<LastDisk, "node" | "device">,
): LastDisk | undefined {
  const all = notes.lastDisks.get(configuredId(resource)) ?? [];
  const same = all.filter((one) => one.device === device);
  return same.find((one) => one.node === node) ?? same[0] ?? all[0];
}

/** True if the resource has last had other UUIDs. A node's own disk counts only on that node. */
export function hasOtherUuid(
  { notes }: Pick<Replica, "notes">,
  resource: ResourceId,
  { node, disk }: Pick<LastDisk, "node" | "disk">,
): boolean {
  const { isPerNode } = readDiskUse(disk);
  const all = notes.lastDisks.get(configuredId(resource)) ?? [];
  const known = all.filter((one) => !isPerNode || one.node === node);
  return known.length > 0 && known.every((one) => uuidOf(one.disk) !== uuidOf(disk));
}

export function noteDisk({ notes }: Replica, node: NodeName, result: OperationResult): void {
  const { operation, disk } = result;
  if ((disk === undefined && operation.task !== "start") || isFailure(result)) return;
  const id = configuredId(operation.resource);
  const device = operation.parameters["device"] ?? "";
  const others = (notes.lastDisks.get(id) ?? []).filter((one) => one.node !== node);
  if (disk === undefined) return void notes.lastDisks.delete(id);
  if (hasOtherUuid({ notes }, id, { node, disk })) notes.earlierDevices.delete(id);
  // The disk has been formatted anew
  const isOutdated = (one: LastDisk): boolean =>
    one.device === device && uuidOf(one.disk) !== uuidOf(disk) && !readDiskUse(disk).isPerNode;
  notes.lastDisks.set(id, [{ node, device, disk }, ...others.filter((one) => !isOutdated(one))]);
}

/** Call after a command that may have removed a primitive or a node. */
export function pruneLastDisks(replica: Replica): void {
  const { notes, nodes, ledger } = replica;
  for (const [id, disks] of notes.lastDisks) {
    const isKnown = resourceIndex(replica).topOf.has(id) || holdersOf(ledger, id).length > 0;
    const kept = disks.filter(({ node }, at) => at === 0 || nodes.has(node));
    if (isKnown) notes.lastDisks.set(id, kept);
    else notes.lastDisks.delete(id);
  }
}
