/**
 * Checks that `ocf:quorate:Filesystem` behaves like Debian's agent, except for that agent's bugs.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { describe, test } from "vitest";
import {
  type AgentCase,
  type AgentStep,
  agentComparison,
  canCompareAgents,
  wantedCases,
} from "./compare-agents.ts";

const compare = agentComparison({
  type: "Filesystem",
  // Agents get a symlink, because the loop device's number is not known in advance. The image is in
  // the test directory, so that run-tests.ts can detach the device if this test is killed.
  boot: `
    image=$(mktemp "${process.env["QUORATE_TEST_DIR"]}/disk-XXXXXX")
    truncate -s 8M "$image"
    mkfs.ext4 -q -F -L shared "$image"
    ln -s "$(losetup -f --show "$image")" disk
    mkdir mnt`,
  // Lists the mounts under /run and the `sleep` processes that the test case started
  observe: `
    sed -nE '
      s|^.* /[^ ]* (/run/[^ ]*) (r[ow])[^ ]* .*- ([^ ]+) .*|\\1 \\3 \\2|p
      s|^sleep\\x00(2[0-9]+).*|sleep \\1|p
    ' /proc/self/mountinfo /proc/[0-9]*/cmdline 2>/dev/null || :`,
  end: `losetup -d "$(readlink disk)"`,
});

const DISK = { device: "/run/disk", directory: "/run/mnt", fstype: "ext4" };
/** Mounts a private /dev with udev's symlinks, because the test must not change the real /dev. */
const UDEV = `$
  mkdir -p dev/disk/by-label dev/disk/by-uuid
  cp -a /dev/null /dev/loop* dev
  ln -s "$(readlink disk)" dev/disk/by-label/shared
  ln -s "$(readlink disk)" dev/disk/by-uuid/4b1d
  mount --bind dev /dev`;

const CASES: readonly AgentCase[] = [
  {
    name: "mounts a disk and unmounts it; every action can be repeated",
    always: true,
    parameters: DISK,
    steps: [
      "stop 0",
      "monitor 7",
      "status 7",
      "start 0",
      "start 0",
      "monitor 0",
      "status 0",
      "stop 0",
      "stop 0",
      "monitor 7",
      "validate-all 0",
    ],
  },
  {
    name: "creates the mount point, even with a space and behind a symlink",
    parameters: { ...DISK, directory: "/run/link/a b//" },
    steps: ["$ mkdir real; ln -s real link", "monitor 7", "start 0", "start 0", "stop 0"],
  },
  {
    name: "a mount point with two blanks",
    parameters: { ...DISK, directory: "/run/a  b" },
    steps: ["start 0", "stop 0", "monitor 7"],
    differences: [
      {
        because:
          "Debian's looks for another directory, and reports success with the mount still there",
        debian: "stop 0\nmonitor 0",
        ours: "stop 0\n- /run/a\\040\\040b ext4 rw\nmonitor 7",
      },
    ],
  },
  {
    name: "mounts a disk by its label and by its UUID",
    parameters: DISK,
    steps: [
      UDEV,
      ...["-L shared", "--label=shared", "-U4b1d"].flatMap((device) => [
        { action: "start", code: 0, parameters: { device } },
        { action: "stop", code: 0, parameters: { device } },
      ]),
    ],
  },
  {
    name: "mounts LABEL=, as mount does",
    parameters: { ...DISK, device: "LABEL=shared" },
    steps: [UDEV, "start 0", "stop 0"],
    differences: [
      {
        because: "mount takes such names, and /etc/fstab is full of them",
        debian: "start 5\nstop 0",
        ours: "start 0\n+ /run/mnt ext4 rw\nstop 0\n- /run/mnt ext4 rw",
      },
    ],
  },
  {
    name: "a label that no disk has is a failure",
    parameters: { ...DISK, device: "-L nobody" },
    steps: ["start 1"],
  },
  {
    name: "mounts with options, and finds the type itself",
    parameters: { device: "/run/disk", directory: "/run/mnt", options: "ro,noatime" },
    steps: ["start 0", "stop 0"],
  },
  {
    name: "mounts an image by a loop device",
    parameters: { ...DISK, device: "/run/image", options: "loop" },
    steps: ["$ truncate -s 8M image; mkfs.ext4 -q image", "start 0", "stop 0"],
  },
  {
    name: "mounts a tmpfs",
    parameters: { device: "tmpfs", directory: "/run/mnt", fstype: "tmpfs", options: "size=1m" },
    steps: ["start 0", "start 0", "monitor 0", "stop 0"],
  },
  {
    name: "mounts a directory, and leaves its file system mounted",
    parameters: { device: "/run/data/a", directory: "/run/mnt", fstype: "none", options: "bind" },
    steps: ["$ mkdir data; mount disk data; mkdir data/a", "start 0", "monitor 0", "stop 0"],
  },
  {
    name: "mounts a directory read-only",
    parameters: { device: "/run/data", directory: "/run/mnt", fstype: "none", options: "bind,ro" },
    steps: [
      "$ mkdir data; mount -t tmpfs x data",
      "start 0",
      "$ touch data/file || true",
      "stop 0",
    ],
  },
  {
    name: "levels 10 and 20 read the disk and write to the file system",
    parameters: DISK,
    steps: [
      { action: "monitor", code: 7, parameters: { OCF_CHECK_LEVEL: "20" } },
      "start 0",
      { action: "monitor", code: 0, parameters: { OCF_CHECK_LEVEL: "10" } },
      { action: "monitor", code: 0, parameters: { OCF_CHECK_LEVEL: "20" } },
      "$ test -s mnt/.Filesystem_status/r_$(uname -n)",
      { action: "monitor", code: 6, parameters: { OCF_CHECK_LEVEL: "15" } },
      "$ mount -o remount,ro mnt",
      { action: "monitor", code: 0, parameters: { OCF_CHECK_LEVEL: "10" } },
      { action: "monitor", code: 1, parameters: { OCF_CHECK_LEVEL: "20" } },
      "stop 0",
    ],
  },
  {
    name: "a stop with level 20 removes the status file",
    parameters: { ...DISK, OCF_CHECK_LEVEL: "20", statusfile_prefix: "status/of-" },
    steps: [
      "start 0",
      "monitor 0",
      "$ test -s mnt/status/of-r_$(uname -n)",
      "stop 0",
      "$ mount disk mnt; rmdir mnt/status; umount mnt",
    ],
  },
  {
    name: "a file system that was remounted read-only after errors",
    parameters: { ...DISK, options: "errors=remount-ro" },
    steps: [
      "start 0",
      "$ echo test >/sys/fs/ext4/$(basename $(readlink disk))/trigger_fs_error",
      "monitor 1",
      { action: "monitor", code: 1, parameters: { OCF_CHECK_LEVEL: "20" } },
      "stop 0",
    ],
    differences: [
      {
        because: "Debian's agent notices only at level 20, although /proc shows it at no cost",
        debian: "monitor 0",
        ours: "monitor 1",
      },
    ],
    says: /errors made the file system on \/run\/mnt read-only/,
  },
  {
    name: "fsck runs on request, and the start fails if it fails",
    parameters: { ...DISK, run_fsck: "force" },
    steps: [
      "start 0",
      "stop 0",
      "$ dd if=/dev/zero of=disk bs=4k count=1024 conv=notrunc 2>&1",
      "start 1",
    ],
    says: /fsck cannot repair/,
  },
  {
    name: "fsck runs for types that the kernel does not repair",
    parameters: { ...DISK, fstype: "ext2" },
    steps: [
      "$ mkfs.ext2 -q -F disk; debugfs -w -R 'ssv state 0' disk 2>&1",
      "start 0",
      "$ dumpe2fs -h disk 2>&1 | grep 'Last checked:' >checked; test -s checked",
      "stop 0",
    ],
  },
  {
    name: "a missing disk",
    parameters: { ...DISK, device: "/run/nowhere" },
    steps: ["validate-all 0", "monitor 7", "start 5", "stop 0"],
  },
  {
    name: "a mount point that cannot be created",
    parameters: { ...DISK, directory: "/run/file/mnt" },
    steps: ["$ touch file", "monitor 7", "start 5"],
  },
  {
    name: "a type that the kernel does not know",
    parameters: { ...DISK, fstype: "unknownfs", run_fsck: "no" },
    steps: ["start 5"],
  },
  {
    name: "options that the file system does not know",
    parameters: { ...DISK, options: "nosuchoption" },
    steps: ["start 1"],
  },
  {
    name: "without a device",
    parameters: { directory: "/run/mnt" },
    steps: ["validate-all 6", "start 6", "monitor 7", "stop 0"],
    differences: [
      {
        because: "a failed stop would fence the node, although the resource never started",
        debian: "monitor 6\nstop 6",
        ours: "monitor 7\nstop 0",
      },
    ],
  },
  {
    name: "without a directory",
    parameters: { device: "/run/disk" },
    steps: ["start 6", "monitor 7", "stop 0"],
  },
  {
    name: "refuses to clone a file system that only one node may mount",
    parameters: DISK,
    meta: { "clone-max": "2" },
    steps: ["ext4", "xfs", "ext2", ""].map((fstype) => ({
      action: "start",
      code: 6,
      parameters: { fstype },
    })),
  },
  {
    name: "a clone may run where each node has a disk of its own",
    parameters: { ...DISK, force_clones: "true" },
    meta: { "clone-max": "2", clone: "1" },
    steps: ["start 0", "stop 0"],
  },
  {
    name: "a clone may run on a network file system",
    parameters: { device: "tmpfs", directory: "/run/mnt", fstype: "tmpfs" },
    meta: { "clone-max": "2" },
    steps: ["start 0"],
  },
  {
    name: "refuses to clone a file system with errors=remount-ro",
    parameters: { ...DISK, fstype: "ext2", options: "errors=remount-ro" },
    meta: { "clone-max": "2" },
    steps: ["$ mkfs.ext2 -q -F disk", "start 6"],
    differences: [
      {
        because: "Debian's agent mistakes this option for the option ro",
        debian: "start 0\n+ /run/mnt ext2 rw",
        ours: "start 6",
      },
    ],
  },
  {
    name: "a stop kills only the processes that use the file system",
    always: true,
    parameters: DISK,
    steps: [
      "start 0",
      `$
        cp /bin/sleep mnt
        (cd mnt && exec sleep 2001) >/dev/null 2>&1 &
        sleep 2002 <mnt/sleep >/dev/null 2>&1 &
        sleep 2003 <disk >/dev/null 2>&1 &
        sleep 0.2`,
      "stop 0",
    ],
  },
  {
    name: "a stop of a bind mount leaves the other users of its file system alone",
    parameters: { device: "/run/data/a", directory: "/run/mnt", fstype: "none", options: "bind" },
    steps: [
      "$ mkdir data; mount disk data; mkdir data/a",
      "start 0",
      `$
        (cd data && exec sleep 2001) >/dev/null 2>&1 &
        (cd mnt && exec sleep 2002) >/dev/null 2>&1 &
        sleep 0.2`,
      "stop 0",
    ],
    differences: [
      {
        because: "Debian's agent kills them too",
        debian: "- sleep 2001\n",
        ours: "",
      },
    ],
  },
  {
    name: "a process that ignores SIGTERM gets SIGKILL",
    parameters: { ...DISK, fast_stop: "yes", force_unmount: "safe" },
    steps: [
      "start 0",
      "$ touch mnt/file; (trap '' TERM; exec sleep 2001 <mnt/file >/dev/null 2>&1) & sleep 0.2",
      "stop 0",
    ],
  },
  {
    name: "a stop fails if it may not kill the processes that use the mount",
    parameters: { ...DISK, fast_stop: "yes", force_unmount: "false" },
    steps: [
      "start 0",
      "$ touch mnt/file; sleep 2001 <mnt/file >/dev/null 2>&1 & echo $! >pid; sleep 0.2",
      "stop 1",
      "monitor 0",
      "$ kill $(cat pid); sleep 0.2",
      "stop 0",
    ],
  },
  {
    name: "a stop fails while the disk is in use elsewhere on this node",
    parameters: { ...DISK, fast_stop: "yes", force_unmount: "false" },
    steps: [
      "start 0",
      `$
        mkdir copy
        mount --bind mnt copy
        (cd copy && exec sleep 2001) >/dev/null 2>&1 &
        sleep 0.2`,
      "stop 1",
    ],
    differences: [
      {
        because: "Debian's reports success, and another node mounts the disk as well",
        debian: "stop 0\n- /run/mnt ext4 rw",
        ours: "stop 1",
      },
    ],
  },
  {
    name: "a stop also removes nested and bind mounts, and our mount under another",
    parameters: DISK,
    steps: [
      "start 0",
      `$
        mkdir mnt/below copy
        mount -t tmpfs x mnt/below
        mount --bind mnt copy`,
      "stop 0",
      "start 0",
      "$ mount -t tmpfs x mnt",
      "stop 0",
    ],
    differences: [
      { because: "Debian's unmounts the foreign one", debian: "\n- /run/mnt tmpfs rw", ours: "" },
    ],
  },
  {
    name: "a disk that another mount namespace still has mounted is not free",
    always: true,
    oursOnly: "Debian's reports success, and another node mounts the disk as well",
    parameters: { ...DISK, CRM_meta_timeout: "10000" },
    steps: [
      "start 0",
      `$
        unshare --mount --propagation private sleep 2001 >/dev/null 2>&1 &
        echo $! >pid
        sleep 0.3`,
      "stop 1",
      { action: "stop", code: 1, parameters: { CRM_meta_timeout: "2000" } },
      "$ kill $(cat pid)",
      "stop 0",
    ],
    says: /\/dev\/loop\d+ is unmounted here, but sleep \(process \d+\) still has it mounted/,
  },
  {
    name: "a stop kills processes in slave mount namespaces",
    parameters: DISK,
    steps: [
      "$ mount --make-rshared /",
      "start 0",
      `$
        unshare --mount --propagation slave sh -c 'cd mnt; exec sleep 2001' >/dev/null 2>&1 &
        sleep 0.3`,
      "stop 0",
    ],
  },
  {
    name: "a mount over a parent directory hides the mount point",
    parameters: { ...DISK, directory: "/run/way/mnt", fast_stop: "yes" },
    steps: ["start 0", "$ mount -t tmpfs x way", "monitor 1", "stop 1", "$ umount way", "stop 0"],
    differences: [
      {
        because: "the hidden file system is unusable",
        debian: "monitor 0",
        ours: "monitor 1",
      },
    ],
  },
  {
    name: "a mount that a start would hide",
    parameters: DISK,
    steps: ["$ mkdir mnt/below; mount -t tmpfs x mnt/below", "start 1", "stop 0"],
    differences: [
      {
        because: "6 would ban the resource everywhere, but the problem is local to this node",
        debian: "start 6",
        ours: "start 1",
      },
    ],
  },
];

/** Mounts a second disk. Its loop device is detached when it is unmounted. */
const otherDisk = (directory: string): string =>
  `$ mkdir -p ${directory}; truncate -s 8M other; mkfs.ext4 -q other; mount -o loop other ${directory}`;
const IS_MOUNTED = "$ mountpoint mnt";
const IS_FREE = '$ test -z "$(findmnt -n -S "$(readlink disk)")"';
const LEAVES_FOREIGN = ["monitor 7", "start 1", "stop 0", IS_MOUNTED];
const LEAVES_MOVED = ["stop 201", "$ umount moved", "stop 0", IS_FREE];
const BY_PATH = { ...DISK, device: "/run/path" };
const BIND = { device: "/run/data/a", directory: "/run/mnt", fstype: "none", options: "bind" };

const OWNERSHIP: readonly AgentCase[] = [
  {
    name: "a tmpfs is foreign even if our disk is missing",
    parameters: BY_PATH,
    steps: ["$ mount -t tmpfs x mnt", ...LEAVES_FOREIGN],
    says: /\/run\/mnt has x \(tmpfs\) mounted instead of \/run\/path/,
  },
  ...[DISK, { ...DISK, device: "LABEL=shared" }, { ...DISK, device: "x", fstype: "tmpfs" }].map(
    (parameters) => ({
      name: `another disk is foreign to ${parameters.device}`,
      parameters,
      steps: [otherDisk("mnt"), UDEV, ...LEAVES_FOREIGN],
    }),
  ),
  {
    name: "another image is foreign, and our image is adopted",
    parameters: { ...DISK, device: "/run/image", options: "loop" },
    steps: [
      "$ truncate -s 8M image; mkfs.ext4 -q image",
      otherDisk("mnt"),
      ...LEAVES_FOREIGN,
      "$ umount mnt; mount -o loop image mnt",
      "start 0",
      "stop 0",
    ],
  },
  {
    name: "a bind mount of another directory is foreign, and ours is adopted",
    parameters: BIND,
    steps: [
      "$ mkdir data; mount disk data; mkdir data/a data/b; mount --bind data/b mnt",
      ...LEAVES_FOREIGN,
      "$ umount mnt; mount --bind data/a mnt",
      "start 0",
      "stop 0",
      "monitor 7",
    ],
  },
  {
    name: "if the path of our disk has vanished, only the start doubts the mount",
    parameters: BY_PATH,
    steps: ["$ mount disk mnt", "start 1", "monitor 0", "stop 0", IS_FREE],
    says: /cannot be identified as \/run\/path/,
  },
  ...["start 0", "$ mount disk mnt"].map((mounting) => ({
    name: `our mount stays ours when its path leads to another disk, after ${mounting}`,
    parameters: BY_PATH,
    steps: [
      "$ ln -s disk path",
      mounting,
      "monitor 0",
      otherDisk("second"),
      '$ ln -sfn "$(findmnt -n -o SOURCE /run/second)" path',
      "monitor 0",
      "start 1",
      "stop 0",
      IS_FREE,
      "$ mountpoint second",
    ],
  })),
  {
    name: "a second path to our disk is not foreign",
    parameters: DISK,
    steps: [
      "$ cat disk >twin; mount -o loop twin mnt",
      "start 1",
      "monitor 0",
      "stop 0",
      "monitor 7",
    ],
  },
  {
    name: "a stop removes our mount from between two foreign ones, and keeps both",
    parameters: DISK,
    steps: [
      "$ mount -t tmpfs lower mnt; touch mnt/lower; mount disk mnt; mount -t tmpfs upper mnt",
      "monitor 1",
      "start 1",
      "stop 0",
      IS_FREE,
      "$ umount mnt; test -e mnt/lower",
    ],
    says: /upper is mounted over/,
  },
  {
    name: "foreign mounts on top of ours keep their files, order and processes",
    parameters: DISK,
    steps: [
      "$ mount --make-rshared /run",
      "start 0",
      "$ for name in a b; do mount -t tmpfs $name mnt; mkdir mnt/$name; done",
      "$ mount -t tmpfs c mnt/b; cd mnt/b; sleep 2001 >file 2>&1 & echo $! >/run/pid",
      "stop 0",
      IS_FREE,
      "monitor 7",
      "$ kill $(cat pid); test -e mnt/b/file; umount -l mnt; test -e mnt/a; ! ls -d *.aside",
    ],
  },
  {
    name: "a bind mount keeps a cover from the same file system",
    parameters: { ...DISK, device: "/run/a", fstype: "none", options: "bind" },
    steps: [
      "$ mkdir a b; touch a/ours b/theirs",
      "start 0",
      "$ mount --bind b mnt",
      "stop 0",
      "$ test -e mnt/theirs; umount mnt; test ! -e mnt/ours",
    ],
  },
  {
    name: "a mount on top of ours that is built on our files is unmounted",
    parameters: DISK,
    steps: [
      "start 0",
      "$ mkfs.ext2 -q mnt/image 1M; mount -o loop mnt/image mnt",
      "stop 0",
      IS_FREE,
    ],
  },
  {
    name: "low space or inodes leave a note, and fail no monitor",
    parameters: { ...DISK, san_check: "true" },
    steps: [
      "start 0",
      "$ cat /dev/zero >mnt/big || :",
      "monitor 0",
      "$ grep -x 'space /run/mnt' resource-agents/storage-notes/r; rm mnt/big; sync -f mnt",
      "monitor 0",
      "$ test ! -e resource-agents/storage-notes/r; cd mnt; touch $(seq $(stat -f -c %d .))",
      "monitor 0",
      "$ grep -x 'inodes /run/mnt' resource-agents/storage-notes/r",
      "stop 0",
      "$ test ! -e resource-agents/storage-notes/r",
    ],
  },
  {
    name: "a stop finds our mount after it was moved, or lazily unmounted",
    parameters: DISK,
    steps: [
      "start 0",
      "$ mkdir moved; mount --move mnt moved",
      ...LEAVES_MOVED,
      "start 0",
      "$ exec 3>mnt/file; sleep 2001 >/dev/null 2>&1 & echo $! >pid; umount -l mnt",
      { action: "stop", code: 1, parameters: { CRM_meta_timeout: "2000" } },
      "$ kill $(cat pid)",
      "stop 0",
    ],
  },
  {
    name: "a stop finds our moved or lazily unmounted disk after its path has vanished",
    parameters: BY_PATH,
    steps: [
      "$ ln -s disk path",
      "start 0",
      "$ mkdir moved; mount --move mnt moved; rm path",
      ...LEAVES_MOVED,
      "$ ln -s disk path",
      "start 0",
      "$ exec 3>mnt/file; sleep 2001 >/dev/null 2>&1 & echo $! >pid; umount -l mnt; rm path",
      { action: "stop", code: 1, parameters: { CRM_meta_timeout: "2000" } },
      "$ kill $(cat pid)",
      "stop 0",
    ],
  },
  {
    name: "a stop finds our moved mount although a doubtful one has taken its place",
    parameters: DISK,
    steps: [
      "$ cat disk >twin",
      "start 0",
      "$ mkdir moved; mount --move mnt moved; mount -o loop twin mnt",
      ...LEAVES_MOVED,
    ],
  },
  {
    name: "a stop leaves the heir of our device number",
    parameters: { ...DISK, device: "/dev/ours" },
    steps: [
      UDEV,
      '$ cp -a "$(readlink disk)" /dev/ours',
      "start 0",
      "$ umount mnt; mv /dev/ours /dev/theirs; mkdir second; mount /dev/theirs second",
      "stop 0",
      "$ mountpoint second",
    ],
  },
  {
    name: "a mount is not foreign just because our path cannot be read",
    parameters: DISK,
    steps: [
      "$ cat disk >twin; mount -o loop twin mnt",
      '$ loop=$(readlink disk); truncate -s 0 "$(losetup -n -O BACK-FILE $loop)"; losetup -c $loop',
      "monitor 0",
      "stop 0",
      '$ test -z "$(findmnt -n /run/mnt)"',
    ],
  },
  {
    name: "a mount is ours if /sys lists our disk as another of its btrfs devices",
    parameters: DISK,
    steps: [
      `$ cat disk >twin; mount -o loop twin mnt
        members=fs/btrfs/$(blkid -p -s UUID -o value disk)/devices
        mkdir -p $members
        ln -s /sys/block/$(basename $(readlink disk)) $members
        mount --bind fs /sys/fs`,
      "start 0",
      "stop 0",
    ],
  },
  {
    name: "another disk is foreign to a blank one",
    parameters: DISK,
    steps: ["$ wipefs -a disk", otherDisk("mnt"), ...LEAVES_FOREIGN],
  },
  {
    name: "any file system without a device is foreign to a disk",
    parameters: DISK,
    steps: ["$ mount -t devpts server:volume mnt", ...LEAVES_FOREIGN],
  },
  {
    name: "a bind mount from NFS is recognized, although its root is shown as /",
    parameters: BIND,
    steps: [
      `$ mkdir -p data/a data/b proc/self
        echo '2 1 0:99 / /run/data rw - nfs4 server:/export rw' >proc/self/mountinfo
        echo '3 1 0:99 / /run/mnt rw - nfs4 server:/export/a rw' >>proc/self/mountinfo
        mount --bind proc /proc`,
      { action: "start", code: 1, parameters: { device: "/run/data/b" } },
      "monitor 0",
      "start 0",
      "$ umount -c /proc",
    ],
  },
  {
    name: "a directory that leads to / is never managed",
    parameters: { ...DISK, directory: "/run/root" },
    steps: ["$ ln -s / root", "start 6", "monitor 7"],
  },
  {
    name: "force_unmount takes modifiers, which mean true by themselves",
    parameters: { ...DISK, force_unmount: "move", fast_stop: "yes" },
    steps: [
      "start 0",
      "$ cd mnt; sleep 2001 >/dev/null 2>&1 &",
      {
        action: "stop",
        code: 1,
        parameters: { force_unmount: "false,move", CRM_meta_timeout: "1000" },
      },
      "stop 0",
    ],
  },
  {
    name: "a disk that has lost its capacity fails the monitor, and the start before it mounts",
    parameters: { ...DISK, san_check: "yes" },
    steps: [
      "start 0",
      '$ loop=$(readlink disk); truncate -s 512 "$(losetup -n -O BACK-FILE $loop)"; losetup -c $loop',
      "monitor 1",
      "stop 0",
      "start 1",
      "stop 0",
    ],
    says: /start .*cannot be read: it ends after 512 bytes/,
  },
].map((each) => ({ ...each, always: true, oursOnly: "Debian 12's agent lacks this" }));

const oursOnly = (cases: readonly AgentCase[]): readonly AgentCase[] =>
  cases.map((each) => ({ ...each, oursOnly: "Debian 12's agent lacks this" }));
const VOLUME = { ...DISK, device: "/dev/shared-vg/data" };
/** Replaces the mount table, for file systems that the kernel may lack. */
const mountTable = (entry: string): string => `$ mkdir -p proc/self
  echo '3 1 0:99 / /run/mnt rw - ${entry}' >proc/self/mountinfo; mount --bind proc /proc`;
/** Replaces the disk's entry in /sys with /run/block/PLACE. */
const sysEntry = (place: string): string => `$ mkdir -p block/${place}
  ln -s /run/block/${place} block/$(mountpoint -x "$(readlink disk)")
  mount --bind block /sys/dev/block`;

const EVIDENCE: readonly AgentCase[] = [
  ...[
    { ...BY_PATH, fstype: "xfs" },
    VOLUME,
    { ...DISK, device: "/dev/mapper/absent" },
    { ...DISK, device: "/dev/drbd/by-res/absent/0" },
    { ...DISK, device: "/dev/disk/by-path/ip-192.0.2.1:3260-iscsi-iqn.test-lun-0" },
    { ...DISK, device: "/dev/disk/by-uuid/4b1d" },
    { ...DISK, device: "LABEL=absent" },
    { ...DISK, device: "server:/volume", fstype: "glusterfs" },
  ].map((parameters) => ({
    name: `a local disk is foreign to the absent ${parameters.device} (${parameters.fstype})`,
    parameters,
    steps: ["$ mount disk mnt", ...LEAVES_FOREIGN],
  })),
  {
    name: "a local disk is foreign to a DRBD device that cannot be opened",
    parameters: { ...DISK, device: "/dev/drbd0" },
    steps: [UDEV, "$ mknod /dev/drbd0 b 0 1; mount disk mnt", ...LEAVES_FOREIGN],
  },
  ...[BY_PATH, BIND].map((parameters) => ({
    name: `a mount that appears while ${parameters.device} is stopped and absent is foreign`,
    parameters,
    steps: ["monitor 7", "$ mount disk mnt", ...LEAVES_FOREIGN],
  })),
  {
    name: "a disk that fstab mounts at boot is foreign",
    parameters: BY_PATH,
    steps: [
      "$ mount disk mnt; mkdir etc; mount --bind etc /etc",
      "$ echo '/run/disk /run/mnt ext4 noauto' >etc/fstab",
      "monitor 0",
      "$ echo '/run/disk /run/mnt ext4 defaults' >etc/fstab",
      ...LEAVES_FOREIGN,
    ],
  },
  {
    name: "our disk stays ours if it is mounted by hand and then loses its path",
    parameters: { ...BY_PATH, fstype: "ext3" },
    steps: ["$ ln -s disk path", "monitor 7", "$ mount disk mnt; rm path", "monitor 0"],
  },
  {
    name: "an unrecorded mount of our volume stays ours without its links",
    parameters: VOLUME,
    steps: [
      UDEV,
      `$ mkdir /dev/mapper; cp -a "$(readlink disk)" /dev/mapper/shared--vg-data
        mount /dev/mapper/shared--vg-data mnt`,
      "monitor 0",
      "$ rm -r /dev/mapper",
      "monitor 0",
      "stop 0",
      "$ ! mountpoint mnt",
    ],
  },
  {
    name: "a disk with our label stays ours without its link",
    parameters: { ...DISK, device: "/dev/disk/by-label/shared" },
    steps: [UDEV, "$ rm -r /dev/disk; mount disk mnt", "monitor 0", "stop 0", IS_FREE],
  },
  {
    name: "a SAN disk may be a path of our absent multipath device",
    parameters: { ...DISK, device: "/dev/mapper/absent" },
    steps: ["monitor 7", "$ mount disk mnt", sysEntry("session1/sdb"), "monitor 0"],
  },
  ...(
    [
      ["zfs", "tank/a", "zfs tank/b rw", 7],
      ["zfs", "tank/a", "zfs tank/a rw", 0],
      ["nfs", "server:/a", "nfs4 server:/b rw", 7],
      ["nfs", "192.0.2.1:/a", "nfs4 server:/a rw,addr=192.0.2.2", 7],
      ["nfs", "192.0.2.1://a/", "nfs4 server:/a rw,addr=192.0.2.1", 0],
      ["cifs", "//server/a", "cifs //server/b rw", 7],
      ["cifs", "//server/a", "cifs //SERVER/A rw", 0],
    ] as const
  ).map(([fstype, device, entry, code]) => ({
    name: `a probe of ${device} gives ${code} for ${entry}`,
    parameters: { ...DISK, device, fstype },
    steps: [mountTable(entry), `monitor ${code}`, "$ umount -c /proc"],
  })),
];

const PRIVATE_COPY = `$ unshare --mount sleep 2001 >/dev/null 2>&1 & echo $! >pid
  until grep -x sleep /proc/$!/comm; do sleep 0.05; done`;
const OPEN_FILE = "$ exec 3>mnt/file; sleep 2001 >/dev/null 2>&1 & echo $! >pid";
const IS_HELD = ["monitor 1", "stop 1", "monitor 1", "$ kill $(cat pid)", "monitor 7", "stop 0"];
/** Claims the disk exclusively, as device-mapper and md do. */
const CLAIM = `$ perl -MFcntl -e 'sysopen(F, "disk", O_EXCL) or die; fork or sleep' >/dev/null 2>&1`;

const HOLDERS: readonly AgentCase[] = [
  ...["start 0", "$ mount disk mnt"].flatMap((mounting) =>
    Object.entries({ namespace: PRIVATE_COPY, file: OPEN_FILE }).map(([holder, holding]) => ({
      name: `a disk that a ${holder} holds is not stopped, after ${mounting}`,
      parameters: DISK,
      steps: [mounting, holding, "$ umount -l mnt", ...IS_HELD],
      says: /monitor .*still has it mounted/,
    })),
  ),
  {
    name: "an image that a namespace holds is not stopped",
    parameters: { ...DISK, device: "/run/image", options: "loop" },
    steps: ["$ mkfs.ext4 -q image 8M", "start 0", PRIVATE_COPY, "$ umount mnt", ...IS_HELD],
  },
  {
    name: "a failed stop remembers a disk whose path has vanished",
    parameters: BY_PATH,
    steps: ["$ mount disk mnt", PRIVATE_COPY, "stop 1", "start 5", "monitor 1"],
  },
  {
    name: "outside a container, an active file system counts without a record or a process",
    parameters: DISK,
    steps: [
      "$ mount disk mnt; mkdir -p proc/self/ns; ln -s 'pid:[4026531836]' proc/self/ns/pid",
      mountTable("tmpfs x rw"),
      "monitor 1",
      "stop 1",
      "$ umount -c /run/mnt",
      "monitor 7",
      "$ umount -c /proc",
    ],
  },
  {
    name: "a moved mount is not stopped",
    parameters: DISK,
    steps: [
      "start 0",
      "$ mkdir moved; mount --move mnt moved",
      "monitor 1",
      ...LEAVES_MOVED,
      "monitor 7",
    ],
  },
  {
    name: "a disk that a program has claimed blocks, unless it is the node's own",
    parameters: DISK,
    steps: [CLAIM, "stop 201", { action: "stop", code: 0, parameters: { force_clones: "true" } }],
  },
  {
    name: "a disk that device-mapper has claimed since our mount is stopped",
    parameters: DISK,
    steps: [
      "start 0",
      "$ umount mnt; mkdir -p block/sdb/holders/dm-0",
      CLAIM,
      sysEntry("sdb"),
      "stop 0",
      "monitor 7",
    ],
  },
  {
    name: "the mount of another node on this kernel does not count",
    parameters: DISK,
    steps: [
      "$ mount disk mnt",
      PRIVATE_COPY.replace("--mount", "--mount --net --uts"),
      "$ umount mnt",
      "monitor 7",
      "stop 0",
    ],
  },
];

/** Returns a script that runs an action of another resource, whose directory is /run/NAME. */
const otherResource = (name: string, action: string, parameters: Record<string, string>): string =>
  [
    `env OCF_RESOURCE_INSTANCE=${name} OCF_RESKEY_directory=/run/${name}`,
    ...Object.entries(parameters).map(([key, value]) => `OCF_RESKEY_${key}=${value}`),
    `${import.meta.dirname}/../../../deploy/ocf/quorate/Filesystem ${action}`,
  ].join(" ");
/** Turns on mount propagation, as systemd does. */
const SHARED = "$ mount --make-rshared /";
const BY_HAND = "$ mkdir -p hand; mount disk hand";
const USER = "$ cd hand; sleep 2001 >/dev/null 2>&1 & echo $! >/run/pid";
const IS_UNTOUCHED =
  "$ mountpoint hand; ! mountpoint mnt && grep -a sleep /proc/$(cat pid)/cmdline";
const BLOCKS = [USER, "monitor 1", "stop 201", "start 1", "stop 201", IS_UNTOUCHED];
const REMEDY = [
  "$ kill -9 $(cat pid); until umount hand; do sleep 0.1; done",
  "stop 0",
  "monitor 7",
];
const NAMES_DIRECTORY = new RegExp(
  ["monitor", "stop", "start"]
    .map((action) => `${action} .*is mounted on /run/hand, not on /run/mnt: unmount it, then run`)
    .join(" `quorate resource cleanup r`\\s+"),
);
const inNew = (action: string, code: number): AgentStep => ({
  action,
  code,
  parameters: { directory: "/run/new" },
});

const ELSEWHERE: readonly AgentCase[] = [
  ...Object.entries({
    "before any action": [],
    "after a stop": ["start 0", "stop 0"],
    "in place of our mount": ["start 0", "$ umount mnt"],
  }).map(([when, before]) => ({
    name: `a mount by hand ${when} blocks until it is unmounted`,
    parameters: DISK,
    steps: [SHARED, ...before, BY_HAND, ...BLOCKS, ...REMEDY, "start 0", "stop 0"],
    says: NAMES_DIRECTORY,
  })),
  {
    name: "a look reports a mount by hand as a possible copy",
    parameters: { ...DISK, CRM_meta_quorate_look: "true" },
    steps: [SHARED, "monitor 7", BY_HAND, "monitor 202", "$ umount hand", "monitor 7"],
  },
  {
    name: "a disk is found by its label, with and without udev's link",
    parameters: { ...DISK, device: "LABEL=shared" },
    steps: [UDEV, BY_HAND, "monitor 1", "$ rm -r /dev/disk", ...BLOCKS, ...REMEDY],
    says: NAMES_DIRECTORY,
  },
  {
    name: "an image that was mounted by hand blocks, and another image does not",
    parameters: { ...DISK, device: "/run/image", options: "loop" },
    steps: [
      otherDisk("second"),
      "$ mkfs.ext4 -q image 8M; mkdir hand; mount -o loop image hand",
      ...BLOCKS,
      ...REMEDY,
    ],
    says: NAMES_DIRECTORY,
  },
  {
    name: "a bind mount that outlives a mount by hand blocks",
    parameters: DISK,
    steps: ["$ mount disk mnt; mkdir mnt/a hand; mount --bind mnt/a hand; umount mnt", ...BLOCKS],
  },
  {
    name: "beside a mount by hand ours is healthy, and a stop unmounts only ours and its binds",
    parameters: DISK,
    steps: [
      SHARED,
      "start 0",
      BY_HAND,
      USER,
      "$ mkdir mnt/a copy theirs; mount --bind mnt copy; mount --bind hand/a theirs",
      "monitor 0",
      { action: "monitor", code: 0, intervalMs: 10_000 },
      "stop 201",
      IS_UNTOUCHED,
      "$ ! mountpoint copy && umount theirs",
      ...REMEDY,
    ],
    says: /is mounted on \/run\/hand, \/run\/theirs, not on \/run\/mnt: unmount them/,
  },
  {
    name: "a mount by hand stays if ours is a bind mount of it",
    parameters: DISK,
    steps: [BY_HAND, USER, "$ mount --bind hand mnt", "monitor 0", "stop 201", IS_UNTOUCHED],
  },
  {
    name: "a stop removes the bind mounts and the propagated copies of our mount",
    parameters: DISK,
    steps: [
      SHARED,
      "$ mkdir -p way/in jail; mount --bind way jail",
      { action: "start", code: 0, parameters: { directory: "/run/way/in" } },
      `$ mountpoint jail/in; mkdir way/in/a peer slave part
        mount --bind way/in peer
        mount --bind --make-slave way/in slave
        mount --bind --make-private way/in/a part`,
      { action: "stop", code: 0, parameters: { directory: "/run/way/in" } },
      IS_FREE,
    ],
  },
  {
    name: "a stop removes a bound subdirectory that has outlived our mount",
    parameters: DISK,
    steps: [
      "start 0",
      "$ mkdir mnt/a part; mount --bind mnt/a part; umount mnt",
      "monitor 1",
      "stop 0",
      IS_FREE,
    ],
  },
  {
    name: "the bind mount of another resource does not count, but its source does",
    parameters: DISK,
    steps: [
      SHARED,
      BY_HAND,
      `$ ${otherResource("export", "start", { device: "/run/hand", options: "bind" })}`,
      "monitor 1",
      "$ umount hand",
      "monitor 7",
      "start 0",
    ],
    says: /is mounted on \/run\/hand, not/,
  },
  {
    name: "after a change of the directory, the previous one is still ours",
    parameters: DISK,
    steps: [
      SHARED,
      ...["stop 0", inNew("stop", 0)].flatMap((stop) => [
        "start 0",
        inNew("monitor", 1),
        "monitor 0",
        stop,
        IS_FREE,
      ]),
      "start 0",
      inNew("start", 0),
      inNew("stop", 0),
      IS_FREE,
    ],
  },
  ...Object.entries({ moved: "umount mnt", "mounted on both": ":" }).flatMap(([how, script]) =>
    [false, true].map((isNewFirst) => {
      const probes = [`monitor ${how === "moved" ? 1 : 0}`, inNew("monitor", 0)];
      return {
        name: `${how} by hand, and probed in the ${isNewFirst ? "new" : "old"} directory first`,
        parameters: DISK,
        steps: [
          SHARED,
          "start 0",
          `$ ${script}; mkdir new; mount disk new`,
          ...(isNewFirst ? probes.toReversed() : probes),
          inNew("monitor", 0),
          inNew("stop", 0),
          "stop 0",
          IS_FREE,
          "$ mount disk mnt",
          inNew("stop", 201),
        ],
      };
    }),
  ),
  ...[{ force_clones: "true" }, { fstype: "gfs2" }].map((parameters) => ({
    name: `with ${Object.entries(parameters).flat().join("=")} nothing blocks`,
    parameters: { ...DISK, ...parameters },
    steps: [BY_HAND, "monitor 7", "stop 0", "$ mountpoint hand"],
  })),
  {
    name: "a read-only disk without a journal blocks only if it is mounted for writing",
    parameters: { ...DISK, fstype: "ext2", options: "ro" },
    steps: [
      "$ mkfs.ext2 -q -F disk",
      BY_HAND,
      "monitor 1",
      "$ mount -o remount,ro hand",
      "monitor 7",
    ],
  },
];

const mkfsBtrfs = canCompareAgents
  ? await findDebianProgram({ package: "btrfs-progs", name: "mkfs.btrfs" })
  : null;
const hasBtrfs = mkfsBtrfs !== null && readFileSync("/proc/filesystems", "utf8").includes("btrfs");
const SUBVOLUME = { ...DISK, fstype: "btrfs", options: "subvol=a", run_fsck: "no" };
const subvolumeResource = (name: string, action: string, subvolume = name): string =>
  otherResource(name, action, {
    device: "/run/disk",
    fstype: "btrfs",
    options: `subvol=${subvolume}`,
    run_fsck: "no",
  });
/** Creates the subvolumes a and b. Another resource keeps the top level mounted on /run/top. */
const BTRFS = `$ PATH=$PATH:${dirname(mkfsBtrfs ?? "")}; loop=$(readlink disk)
  truncate -s 130M "$(losetup -n -O BACK-FILE $loop)"; losetup -c $loop; mkfs.btrfs -q -f $loop
  ${subvolumeResource("top", "start", "/")}
  btrfs subvolume create top/a; btrfs subvolume create top/b`;

/** Fakes a cluster that has one other resource, with the directory /run/b. */
const configured = (provider: string, device: string): string => `$ cat >stand-ins/cibadmin <<END
#!/bin/sh
echo '<primitive id="b" class="ocf" provider="${provider}" type="Filesystem">
  <instance_attributes id="b-a">
    <nvpair id="b-1" name="device" value="${device}"/>
    <nvpair id="b-2" name="directory" value="/run/b/"/>
  </instance_attributes>
</primitive>'
END
chmod 755 stand-ins/cibadmin`;

const SUBVOLUMES: readonly AgentCase[] = [
  ...["subvol=/a/", "subvolid=256"].map((options) => ({
    name: `another one is foreign to ${options}, and ours is adopted`,
    parameters: { ...SUBVOLUME, options },
    steps: [
      BTRFS,
      "$ mount -o subvol=b disk mnt",
      ...LEAVES_FOREIGN,
      "$ umount mnt; mount -o subvol=a disk mnt",
      "start 0",
      "stop 0",
      "monitor 7",
    ],
  })),
  {
    name: "another one that alone keeps our disk mounted is neither running nor stopped",
    parameters: SUBVOLUME,
    steps: [
      BTRFS,
      "$ umount top; mount -o subvol=b disk mnt",
      "monitor 1",
      "start 1",
      "stop 0",
      IS_FREE,
    ],
    says: /another subvolume mounted, \/b/,
  },
  {
    name: "ours stays ours when it is renamed",
    parameters: SUBVOLUME,
    steps: [BTRFS, "start 0", "$ mv top/a top/old", "monitor 0", "stop 0", "$ ! mountpoint mnt"],
  },
  ...["/", "a", "b"].map((subvolume) => ({
    name: `${subvolume} blocks if it was mounted by hand`,
    parameters: SUBVOLUME,
    steps: [
      BTRFS,
      `$ umount top; mkdir hand; mount -o subvol=${subvolume} disk hand`,
      ...BLOCKS,
      ...REMEDY,
    ],
    says: NAMES_DIRECTORY,
  })),
  {
    name: "that of another resource does not count, nor do its bind mounts",
    parameters: SUBVOLUME,
    steps: [
      SHARED,
      BTRFS,
      `$ umount top; ${subvolumeResource("b", "start")}; mkdir copy; mount --bind b copy`,
      "monitor 7",
      "start 0",
      "stop 0",
      "$ mountpoint b; mountpoint copy",
    ],
  },
  {
    name: "that of another resource does not count if its first probe comes a moment later",
    parameters: SUBVOLUME,
    steps: [
      BTRFS,
      `$ umount top; mkdir b; mount -o subvol=b disk b
        (sleep 0.5; ${subvolumeResource("b", "monitor")}) >/dev/null 2>&1 &`,
      "monitor 7",
    ],
  },
  {
    name: "that of a resource with Debian's agent does not count",
    parameters: SUBVOLUME,
    steps: [
      BTRFS,
      "$ umount top; mkdir b; mount -o subvol=b disk b",
      configured("heartbeat", "/run/disk"),
      "$ sed -i '1a sleep 2.5' stand-ins/cibadmin",
      "monitor 7",
      configured("heartbeat", "/run/disk"),
      "start 0",
      "stop 0",
      configured("heartbeat", "/dev/another"),
      "monitor 1",
      configured("quorate", "/run/disk"),
      "monitor 1",
    ],
  },
  {
    name: "a stop of the top level leaves that of another resource",
    parameters: { ...SUBVOLUME, options: "subvol=/" },
    steps: [
      BTRFS,
      "$ umount top",
      "start 0",
      `$ ${subvolumeResource("b", "start")}`,
      "stop 0",
      "$ mountpoint b",
    ],
  },
];

/** Sets up a fake network disk. After `kill -STOP $(cat server)`, all I/O on it hangs. */
const FAR_DISK = `$
  touch far
  perl ${import.meta.dirname}/far-disk.pl "$(losetup -n -O BACK-FILE "$(readlink disk)")" far server
  losetup -d "$(readlink disk)"
  ln -sfn "$(losetup -f --show far)" disk`;
const HANGS = "Debian's hangs until the manager kills it";
/**
 * Returns a step whose action must fail on the hung disk. The step has a short timeout, because the
 * agent waits for nearly the whole timeout before it fails.
 */
const fails = (action: string, level = "0"): AgentStep => ({
  action,
  code: 1,
  parameters: { CRM_meta_timeout: "3000", OCF_CHECK_LEVEL: level },
});

const HANGING: readonly AgentCase[] = [
  {
    name: "a start on a hung disk mounts nothing, so the stop after it succeeds",
    always: true,
    oursOnly: HANGS,
    parameters: DISK,
    steps: [
      FAR_DISK,
      "$ kill -STOP $(cat server)",
      "monitor 7",
      fails("start"),
      { action: "stop", code: 0, parameters: { CRM_meta_timeout: "5000" } },
      "monitor 7",
      "$ kill -CONT $(cat server)",
      "monitor 7",
      "start 0",
      "stop 0",
    ],
  },
  {
    name: "a hung disk fails each action within its timeout, and works again afterwards",
    always: true,
    oursOnly: HANGS,
    parameters: DISK,
    steps: [
      FAR_DISK,
      "start 0",
      "$ kill -STOP $(cat server)",
      "monitor 0",
      fails("monitor", "10"),
      fails("monitor", "20"),
      fails("stop"),
      "monitor 0",
      "$ kill -CONT $(cat server)",
      "stop 0",
      "$ kill -STOP $(cat server)",
      fails("start"),
      "$ kill -CONT $(cat server)",
      "start 0",
      "stop 0",
    ],
    says: /device \/dev\/loop\d+ does not answer/,
  },
  {
    name: "with san_check each monitor finds that the disk hangs, and a stop that cannot be done fails",
    always: true,
    oursOnly: HANGS,
    parameters: { ...DISK, san_check: "yes" },
    steps: [
      FAR_DISK,
      "start 0",
      "monitor 0",
      "$ kill -STOP $(cat server)",
      fails("monitor"),
      { action: "monitor", code: 0, parameters: { san_check: "no" } },
      fails("stop"),
      fails("monitor"),
      "$ kill -CONT $(cat server)",
      "stop 0",
      "monitor 7",
    ],
    says: /monitor .*: ocf-exit-reason:device \/dev\/loop\d+ does not answer: given up after \d+ ms/,
  },
  {
    name: "a hung unmount fails the stop, although the mount is gone",
    oursOnly: HANGS,
    parameters: DISK,
    steps: [
      FAR_DISK,
      "start 0",
      "$ echo one >mnt/file; sync mnt/file; kill -STOP $(cat server); echo two >>mnt/file",
      fails("stop"),
      "$ ! grep ' /run/mnt ' /proc/self/mountinfo",
      "monitor 1",
      fails("stop"),
      "$ kill -CONT $(cat server)",
      "stop 0",
      "monitor 7",
      "start 0",
      "$ grep two mnt/file",
      "stop 0",
    ],
    says: /umount \(process \d+\) has not ended yet: its device does not answer/,
  },
  {
    name: "a network file system that hangs is a failure, and can be stopped",
    oursOnly: HANGS,
    parameters: { device: "far", directory: "/run/mnt", fstype: "fuse" },
    steps: [
      `$
        truncate -s 1M image
        perl ${import.meta.dirname}/far-disk.pl image mnt server`,
      "monitor 0",
      "$ kill -STOP $(cat server); ls mnt >/dev/null 2>&1 & sleep 0.2",
      fails("monitor"),
      { action: "stop", code: 0, parameters: { CRM_meta_timeout: "10000" } },
    ],
    says: /file system on \/run\/mnt does not answer/,
  },
];

describe.runIf(canCompareAgents)("Filesystem behaves like Debian's agent", () => {
  test.runIf(existsSync("/dev/fuse")).concurrent.each(wantedCases(HANGING))("$name", compare);
  test.concurrent.each(wantedCases([...CASES, ...OWNERSHIP]))("$name", compare);
  test.concurrent.each(oursOnly(EVIDENCE))("evidence: $name", compare);
  test.concurrent.each(oursOnly(HOLDERS))("holders: $name", compare);
  test.concurrent.each(oursOnly(ELSEWHERE))("other directories: $name", compare);
  // Skipped without btrfs
  test.runIf(hasBtrfs).concurrent.each(oursOnly(SUBVOLUMES))("subvolumes: $name", compare);
});
