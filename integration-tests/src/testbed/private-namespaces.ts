/** Command prefixes that run a program in namespaces that disappear when it exits. */

/** `fuser` is needed by Debian's Filesystem agent. */
export const NEEDED_FOR_NAMESPACES = [
  "unshare",
  "nsenter",
  "ip",
  "losetup",
  "mkfs.ext4",
  "mount",
  "fuser",
];

const MOUNTS_AND_PROCESSES = [
  "--mount",
  "--propagation",
  "private",
  "--pid",
  "--fork",
  "--kill-child=SIGKILL",
  "--mount-proc",
] as const;

/** Arguments of `unshare` for private mounts and processes, and any further namespaces. */
export function unshareArgs(...more: readonly ("--net" | "--uts")[]): readonly string[] {
  return [...more, ...MOUNTS_AND_PROCESSES, "--"];
}

/**
 * The command prefix for private network, mount and PID namespaces. Test machines are created
 * inside these namespaces.
 */
export const PRIVATE_NAMESPACES: readonly [string, ...string[]] = [
  "unshare",
  ...unshareArgs("--net"),
];
