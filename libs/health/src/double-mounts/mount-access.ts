/** Tells from a file system's parameters which other mounts of its disk it tolerates. Pure. */

/**
 * - `exclusive`: none.
 * - `subvolume`: those of other btrfs subvolumes, on the same node.
 * - `read-only`: those that write nothing either.
 * - `cluster`: those of any node.
 * - `unknown`: only the disk can tell.
 */
export type Access = "exclusive" | "subvolume" | "read-only" | "cluster" | "unknown";

export interface MountSettings {
  /** Empty if `mount` finds the type. */
  readonly fstype: string;
  readonly options: readonly string[];
  readonly runFsck: string;
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

const WITHOUT_DISK = words(
  "aznfs ceph cifs cvfs efs fuse glusterfs nfs nfs4 none overlay overlayfs rozofs smbfs tmpfs zfs",
);
const CLUSTER = words("gfs2 ocfs2");
const NEVER_WRITTEN = words("cramfs erofs iso9660 romfs squashfs");
/**
 * A read-only mount replays the journal. Even with `noload`, ext3 and ext4 delete the files that
 * were open at the last unmount. Only XFS with `norecovery` writes nothing.
 */
const JOURNALLED = words("ext3 ext4 ext4dev jfs reiser4 reiserfs xfs");
/** Lustre has a disk only on its servers. */
const ALWAYS_WRITTEN = words("btrfs f2fs lustre nilfs2");
const WITHOUT_JOURNAL = words("exfat ext2 fat msdos udf vfat");
/** The types without a journal on which the agents run no fsck by default. */
const UNCHECKED = words("fat vfat");

/** Returns null if the mount has no disk of its own. */
export function accessOf({ fstype, options, runFsck }: MountSettings): Access | null {
  const has = (...names: string[]): boolean => names.some((name) => options.includes(name));
  if (WITHOUT_DISK.has(fstype) || fstype.startsWith("fuse.") || has("bind", "rbind")) return null;
  if (NEVER_WRITTEN.has(fstype)) return "read-only";
  // fsck.btrfs does nothing
  if (fstype === "btrfs" || (fstype === "" && subvolumeOf(options) !== "")) return "subvolume";
  if (runFsck === "force" || ALWAYS_WRITTEN.has(fstype)) return "exclusive";
  if (CLUSTER.has(fstype)) return "cluster";
  if (fstype === "xfs" && isReadOnly(options) && has("norecovery")) return "read-only";
  if (JOURNALLED.has(fstype)) return "exclusive";
  const isChecked = runFsck !== "no" && !UNCHECKED.has(fstype);
  if (WITHOUT_JOURNAL.has(fstype))
    return isReadOnly(options) && !isChecked ? "read-only" : "exclusive";
  return isChecked && (fstype === "" || fstype === "auto") ? "exclusive" : "unknown";
}

export function isReadOnly(options: readonly string[]): boolean {
  return options.findLast((option) => option === "ro" || option === "rw") === "ro";
}

/** Returns the option that selects a btrfs subvolume, in one spelling, or "" for the default. */
export function subvolumeOf(options: readonly string[]): string {
  const option = options.findLast((one) => /^subvol(?:id)?=/.test(one)) ?? "";
  return option.replaceAll('"', "").replace(/=\/+/, "=").replace(/\/+$/, "");
}
