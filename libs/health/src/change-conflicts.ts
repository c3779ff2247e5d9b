/** Finds the disks and addresses that a change newly gives to two resources. Pure. */
import type { DocumentPair } from "@quorate/cib";
import type { ChangeConflict } from "./change-conflict.ts";
import { doubleMounts } from "./double-mounts/double-mounts.ts";
import { sharedAddresses } from "./shared-addresses.ts";

/** `after` must be a whole, valid CIB, because no constraint ties such resources to each other. */
export function changeConflicts(change: DocumentPair, nowMs: number): readonly ChangeConflict[] {
  return [...doubleMounts(change, nowMs), ...sharedAddresses(change, nowMs)];
}

/** For the commands that refuse none of the findings. */
export function conflictWarnings(change: DocumentPair, nowMs: number): readonly string[] {
  return changeConflicts(change, nowMs).map(({ message }) => message);
}
