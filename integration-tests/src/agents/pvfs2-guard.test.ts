/** Checks that the PVFS2 agent stops its server before the disk is full. */
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { describe, test } from "vitest";
import { type AgentCase, agentComparison, canCompareAgents } from "./compare-agents.ts";

const STANDIN = join(installation.root, "deploy", "ocf", "standin");

// The disk has 1 KiB blocks, a reserve of 14 MiB and a floor of 1.7 MiB
const run = agentComparison({
  type: "PVFS2",
  boot: `
    truncate -s 64M image
    mkfs.ext4 -q -b 1024 -N 4096 -m 30 image
    mkdir mnt
    mount -o loop image mnt
    printf 'Alias one tcp://127.0.0.1:3334\\nStorageSpace /run/mnt/a\\n' >fs.conf`,
  observe: "",
});

const SERVES = `${STANDIN}/pvfs2-standin-check -h 127.0.0.1 -f pvfs2-fs -n tcp -p 3334`;
const UNTIL_STOPPED = `$ while ${SERVES}; do sleep 0.1; done`;
const UNTIL_MEASURED = "$ sleep 2";
const GUARD = "$(cat pid.r.guard)";
const monitor = (code: number) => ({ action: "monitor", code, intervalMs: 10_000 });
/** Leaves this many MiB to root. ext4 keeps another 1.3 MiB to itself. */
const leave = (mib: number): string =>
  `$ fallocate -l $(($(stat -f -c %f mnt) - 1310 - ${mib} * 1024))K "$(mktemp -p mnt)"`;

const CASES: readonly AgentCase[] = [
  {
    name: "a server is stopped at the reserve, and a start lets it use half of the rest",
    steps: [
      "start 0",
      UNTIL_MEASURED,
      leave(12),
      UNTIL_STOPPED,
      monitor(6),
      "monitor 7",
      "stop 0",
      "start 0",
      UNTIL_MEASURED,
      leave(8),
      UNTIL_MEASURED,
      monitor(0),
      leave(5),
      UNTIL_STOPPED,
      monitor(6),
      "stop 0",
      "$ umount mnt",
    ],
    says: /stopped, because its disk has hardly any space for \/run\/mnt\/a/,
  },
  {
    name: "a server that is then started by hand is guarded, and does not count as stopped",
    steps: [
      "start 0",
      UNTIL_MEASURED,
      leave(12),
      `$ while test -e /proc/${GUARD}; do sleep 0.1; done`,
      `$ ${STANDIN}/pvfs2-standin-server -p /run/pid -a one /run/fs.conf`,
      monitor(0),
      UNTIL_MEASURED,
      leave(5),
      UNTIL_STOPPED,
    ],
  },
  {
    name: "the whole reserve applies again when files have been deleted",
    steps: [
      leave(4),
      "start 0",
      "$ rm mnt/tmp.*",
      UNTIL_MEASURED,
      leave(12),
      UNTIL_STOPPED,
      monitor(6),
    ],
  },
  {
    name: "a server may use the blocks that are reserved for root",
    steps: [
      "start 0",
      leave(16),
      "$ test $(stat -f -c %a mnt) = 0",
      UNTIL_MEASURED,
      monitor(0),
      "stop 0",
    ],
  },
  {
    name: "a server is stopped before the inodes run out",
    steps: [
      "start 0",
      UNTIL_MEASURED,
      "$ cd mnt; seq $(($(stat -f -c %d .) - 60)) | xargs touch",
      UNTIL_STOPPED,
      monitor(6),
    ],
    says: /hardly any inodes/,
  },
  {
    name: "a server that ignores SIGTERM is killed when half of the reserve is gone",
    steps: [
      "start 0",
      UNTIL_MEASURED,
      "$ kill -STOP $(cat pid)",
      leave(5),
      "$ while test -e /proc/$(cat pid); do sleep 0.1; done",
      monitor(6),
    ],
  },
  {
    name: "no server starts on a full disk, unless the reserve is 0",
    steps: [
      "start 0",
      "stop 0",
      leave(1),
      "start 6",
      "monitor 7",
      { action: "start", code: 0, parameters: { reserve_mb: "0" } },
      UNTIL_MEASURED,
      monitor(0),
    ],
    says: /the disk is full: no space for \/run\/mnt\/a/,
  },
  {
    name: "a monitor guards a server that has no guard, and does not stop it for old files",
    steps: [
      "start 0",
      `$ kill -KILL ${GUARD}; rm pid.r.guard`,
      leave(8),
      "monitor 0",
      "$ test ! -e pid.r.guard",
      monitor(0),
      "$ cp pid.r.guard first",
      UNTIL_MEASURED,
      monitor(0),
      "$ cmp first pid.r.guard",
      leave(3),
      UNTIL_STOPPED,
      monitor(6),
    ],
  },
  {
    name: "a stop ends the guard, and signals no process that has taken its pid",
    steps: [
      "start 0",
      "$ cp pid.r.guard first",
      "stop 0",
      "$ ! grep -s 'storage-guard) [^Z]' /proc/$(cat first)/stat",
      "$ sleep 100 >/dev/null 2>&1 & echo $! | tee first >pid.r.guard",
      "stop 0",
      "$ kill $(cat first)",
    ],
  },
  {
    name: "a disk that has become read-only is reported although the log is silent",
    steps: [
      "start 0",
      "$ touch mnt/a/quorate-storage-id",
      `$ perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(Local => "socket", Listen => 1);` +
        ` print scalar readline $s->accept' >heard 2>&1 &`,
      `$ OCF_RESOURCE_INSTANCE=r HA_RSCTMP=/run QUORATE_ATTRIBUTES=/run/socket` +
        ` perl ${STANDIN}/../lib/pvfs2/guard.pl watch second $(cat pid) log /run/mnt/a`,
      UNTIL_MEASURED,
      "$ test ! -s heard; until mount -o remount,ro mnt; do sleep 0.1; done",
      "$ until grep 'storage fault  r refused' heard; do sleep 0.1; done",
    ],
  },
  {
    name: "a reserve that is no number is refused",
    steps: [{ action: "start", code: 6, parameters: { reserve_mb: "1G" } }],
    says: /reserve_mb must be a number/,
  },
].map((each) => ({
  ...each,
  oursOnly: "Debian has no such agent",
  parameters: {
    fsconfig: "/run/fs.conf",
    pidfile: "/run/pid",
    alias: "one",
    ip: "127.0.0.1",
    daemon: join(STANDIN, "pvfs2-standin-server"),
    checkutil: join(STANDIN, "pvfs2-standin-check"),
  },
}));

// Skipped without root
describe.runIf(canCompareAgents)("the guard of a PVFS2 server", () => {
  test.concurrent.each(CASES)("$name", run);
});
