/** The file system that a start may mount. Source: docs/internals/disks.md. */
import { OCF_EXIT } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import type { Operation, OperationResult } from "./types.ts";

/**
 * On a start, and visible to its agent: the report of the granted disk, or `NO_DISK`. Without it,
 * the agent mounts whatever it finds.
 */
export const DISK_META = "quorate_disk";
/** The agent may mount only a file system that needs no grant. */
export const NO_DISK = "none";
/** On a start or probe: `uuid=` and the only UUID that the agent may accept. */
export const DISK_REQUIRED_META = "quorate_disk_required";
/** On a start or probe: the agent refuses a file system with a lower number, or with none. */
export const DISK_MINIMUM_META = "quorate_disk_minimum";
/** On a one-off call or a look: the only UUID that a start can get. The agent ignores others. */
export const DISK_OWN_META = "quorate_disk_own";
/** On a start: the number that the agent writes to the file system. */
export const DISK_NUMBER_META = "quorate_disk_number";
/** On a look: the agent only reads its `device`, and searches all devices for this UUID. */
export const DISK_SOUGHT_META = "quorate_disk_sought";

export function grantedDisk({ task, meta }: Pick<Operation, "task" | "meta">): string | undefined {
  return task === "start" && meta[DISK_META] !== NO_DISK ? meta[DISK_META] : undefined;
}

/** True if the agent has found a disk that the start was not granted, and has changed nothing. */
export function hasFoundOtherDisk(
  { task, meta }: Operation,
  { rc, disk }: Pick<RunOutcome | OperationResult, "rc" | "disk">,
): boolean {
  return task === "start" && DISK_META in meta && rc === OCF_EXIT.otherDisk && disk !== undefined;
}

/** True if a monitor's report differs from that of its last run. */
export function reportsNewDisk(now: OperationResult, last: OperationResult | null): boolean {
  if (now.disk === undefined) return false;
  return now.disk !== last?.disk || (now.diskNumber ?? last.diskNumber) !== last.diskNumber;
}

/** True for the result of a start that has found another disk. */
export function isDiskRequest(result: OperationResult): result is OperationResult & {
  readonly disk: string;
} {
  const { operation, status, disk } = result;
  return operation.task === "start" && status === "cancelled" && disk !== undefined;
}
