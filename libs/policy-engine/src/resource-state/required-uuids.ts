/** Tells the readiness which starts would refuse another file system. */
import type { ResourceId } from "@quorate/core";
import { uuidOf } from "@quorate/ocf";
import type { Replica } from "@quorate/replica";
import { bindingRecord } from "./disk-terms.ts";

/** Leaves out the resources that may accept a new file system after a `disable`. */
export function requiredUuids(replica: Replica): ReadonlyMap<ResourceId, string> {
  const uuids = new Map<ResourceId, string>();
  for (const resource of replica.notes.diskRecords.keys()) {
    const record = bindingRecord(replica, { resource, parameters: {} });
    if (record !== undefined && !record.wasDisabled) uuids.set(resource, uuidOf(record.disk));
  }
  return uuids;
}
