/**
 * The contract between the file system agents and the cluster: an agent reports the file system
 * that it finds, and mounts only the one that its start was granted. The report travels as text, so
 * that the agent can compare it. Source: docs/internals/disks.md.
 */

/** A report, parsed. */
export interface DiskUse {
  readonly uuid: string;
  /**
   * The identity of the LUN. Absent if the device has none, or is not a whole LUN or a partition.
   */
  readonly wwid?: string;
  /** The btrfs subvolume. */
  readonly subvolume?: string;
  /** True for a cluster file system that is mounted without fsck. */
  readonly isClustered: boolean;
  /** True with `uuid_is_shared`. */
  readonly hasCopies: boolean;
  /** True with `force_clones`: each node has a disk of its own. */
  readonly isPerNode: boolean;
}

/** Asks the agent for reports. Other cluster managers do not set it. */
export const DISK_REPORT_VARIABLE = "QUORATE_REPORT_DISK";

const REPORT_LINE = /^quorate-disk: (uuid=[!-~]{1,128}(?: [a-z-]{1,16}=[!-~]{1,256}){0,8})$/m;
const NUMBER_LINE = /^quorate-disk-number: (\d{1,16})$/m;
const AGENT_TYPES: ReadonlySet<string> = new Set(["Filesystem", "Filesystem-qla-monitor"]);

/** True if the agent, or the executor's guard around it, may report disks. */
export function usesDisk(agent: { readonly class: string; readonly type: string } | null): boolean {
  return agent?.class === "ocf" && AGENT_TYPES.has(agent.type);
}

/** Returns the report in an agent's stdout, such as `uuid=3f1c… wwid=600a…`, or null. */
export function diskReportIn(stdout: string): string | null {
  return REPORT_LINE.exec(stdout)?.[1] ?? null;
}

/** Returns the file system's number in an agent's stdout, or null. */
export function diskNumberIn(stdout: string): number | null {
  const digits = NUMBER_LINE.exec(stdout)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Reads the report of a look that has searched all devices for the recorded UUID. */
export function readDiskSight(report: string): { uuid: string; seesRecorded: boolean } {
  return { uuid: uuidOf(report), seesRecorded: !report.split(" ").includes("recorded=no") };
}

export function readDiskUse(report: string): DiskUse {
  const fields = new Map(
    report.split(" ").map((field) => {
      const [name = "", value = ""] = field.split("=");
      return [name, value];
    }),
  );
  const [wwid, subvolume] = [fields.get("wwid"), fields.get("subvolume")];
  return {
    uuid: uuidOf(report),
    ...(wwid !== undefined && { wwid }),
    ...(subvolume !== undefined && { subvolume }),
    isClustered: fields.has("clustered"),
    hasCopies: fields.has("copies"),
    isPerNode: fields.has("per-node"),
  };
}

export function uuidOf(report: string): string {
  return report.split(" ", 1)[0]!.slice("uuid=".length);
}
