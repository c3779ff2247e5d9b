/** A restart without quorum may mount only the disk that its holder has in the ledger. */
import type { NodeName } from "@quorate/core";
import { DISK_META, NO_DISK, type Operation } from "@quorate/executor";
import { usesDisk } from "@quorate/ocf";
import { type Replica, holdersOf } from "@quorate/replica";
import { bindingRecord, minimumFor, requiring } from "../resource-state/disk-terms.ts";

export function withHeldDisk(operation: Operation, replica: Replica, node: NodeName): Operation {
  const { task, agent, resource, meta } = operation;
  if (task !== "start" || !usesDisk(agent)) return operation;
  const holder = holdersOf(replica.ledger, resource).find(
    (one) => one.resource === resource && one.node === node && one.grant === undefined,
  );
  const disk = holder?.disks?.at(-1);
  const minimum = disk === undefined ? {} : minimumFor(replica, operation, disk);
  const record = bindingRecord(replica, operation);
  const terms = { ...minimum, ...(record && requiring(record.disk)) };
  return { ...operation, meta: { ...meta, [DISK_META]: disk ?? NO_DISK, ...terms } };
}
