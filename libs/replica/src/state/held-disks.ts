/**
 * The file systems that the holders of the ledger may have mounted. Source:
 * docs/internals/disks.md.
 */
import type { ResourceId } from "@quorate/core";
import { type OperationResult, grantedDisk, isFailure } from "@quorate/executor";
import { uuidOf } from "@quorate/ocf";
import { type Holder, holdersOf } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";

/** Only repeated remounts by hand add disks. Beyond this, the oldest goes. */
const DISKS_MAX = 16;

/**
 * Returns the disks of the holder that replaces `copies` after a result. A disk ends only with its
 * holder, because a report shows one mount and says nothing about others.
 */
export function disksAfter(copies: readonly Holder[], result: OperationResult): readonly string[] {
  const before = copies.flatMap(({ disks = [] }) => disks);
  // A start that was cut short may have mounted its disk without reporting it
  const disk = result.disk ?? (isFailure(result) ? grantedDisk(result.operation) : undefined);
  const all = disk === undefined ? before : [...before.filter((one) => one !== disk), disk];
  return [...new Set(all)].slice(-DISKS_MAX);
}

/** Returns the UUIDs of the file systems that the primitive holds, or has been granted. */
export function heldUuids(
  { ledger }: Pick<Replica, "ledger">,
  resource: ResourceId,
): readonly string[] {
  const disks = holdersOf(ledger, resource).flatMap((holder) => holder.disks ?? []);
  return [...new Set(disks.map(uuidOf))];
}
