/** Finds the guests whose next start would be held for their disks. */
import { type Finding, finding } from "@quorate/health";
import type { Replica } from "@quorate/replica";
import { guestRecords } from "../resource-state/guest-records.ts";

export function guestDiskFindings(replica: Replica): readonly Finding[] {
  return [...guestRecords(replica)]
    .filter(([, { unlisted }]) => unlisted.length > 0)
    .map(([resource, { unlisted }]) =>
      finding("guest-disks", { resource, disks: unlisted.join(", ") }),
    );
}
