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

/** True for the result of such a start. */
export function isDiskRequest(result: OperationResult): result is OperationResult & {
  readonly disk: string;
} {
  const { operation, status, disk } = result;
  return operation.task === "start" && status === "cancelled" && disk !== undefined;
}
