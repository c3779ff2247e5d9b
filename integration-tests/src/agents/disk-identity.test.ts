/**
 * Tests what the file system agents report about a disk, and that they mount only a granted one.
 */
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { DISK_REPORT_VARIABLE, OCF_EXIT, diskReportIn } from "@quorate/ocf";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";
import { canCompareAgents } from "./compare-agents.ts";

const UUID = "0b5e55ed-0000-4000-8000-000000000001";
const OTHER_UUID = "0b5e55ed-0000-4000-8000-000000000002";
const REPORT = `uuid=${UUID}`;
const EXT4 = `mkfs.ext4 -q -F -U ${UUID} disk`;
const EXT2 = `mkfs.ext2 -q -F -U ${UUID} disk`;
const WWID = "600a0980383030523424457a4a695266";

let sandbox: AgentSandbox;

/** A name that begins with `CRM_meta_` is a meta attribute. */
async function call(action: string, parameters: Record<string, string> = {}, isAsked = true) {
  const all = { device: "/run/disk", directory: "/run/mnt", fstype: "ext4", ...parameters };
  const agent = join(installation.root, "deploy", "ocf", "quorate", "Filesystem");
  const { code, stdout } = await sandbox.run([agent, action], {
    OCF_RESOURCE_INSTANCE: "fs",
    ...Object.fromEntries(
      Object.entries(all).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
    ),
    OCF_CHECK_LEVEL: parameters["OCF_CHECK_LEVEL"] ?? "0",
    ...(isAsked && { [DISK_REPORT_VARIABLE]: "1" }),
  });
  return { code, disk: diskReportIn(stdout) };
}

const checksum = (): Promise<string> => sandbox.shell("sync; md5sum <image");

/** Makes blkid show another type, for the file systems that this machine cannot make. */
function pretend(type: string): string {
  return `${EXT4}
    printf '#!/bin/sh\\necho UUID=${UUID}; echo TYPE=${type}\\n' >stand-ins/blkid
    chmod 755 stand-ins/blkid
    mount --bind stand-ins/blkid "$(command -v blkid)"`;
}

/** Replaces blkid with a shell script. */
function fakeBlkid(script: string): string {
  return `printf '#!/bin/sh\\n%s\\n' '${script}' >stand-ins/blkid
    chmod 755 stand-ins/blkid
    mount --bind stand-ins/blkid "$(command -v blkid)"`;
}

/** Gives the loop device these files in /sys. */
function inSys(files: Record<string, string>): string {
  const lines = Object.entries(files).map(([name, text]) => `echo '${text}' >$disk/${name}`);
  return `${EXT4}
    disk=/sys/dev/block/$(cat /sys/block/$(basename "$(readlink disk)")/dev)
    mount -t tmpfs x /sys/dev/block
    mkdir -p /sys/dev/block/lun/device /sys/dev/block/lun/part/dm /sys/dev/block/lun/part/device
    ln -s lun/part $disk
    ${lines.join("\n")}`;
}

describe.runIf(canCompareAgents)("the identity of a disk", () => {
  beforeEach(async () => {
    sandbox = await startAgentSandbox();
    await sandbox.shell(`
      ln -s "$(mktemp "${process.env["QUORATE_TEST_DIR"]}/disk-XXXXXX")" image
      truncate -s 8M image
      ln -s "$(losetup -f --show image)" disk`);
  });
  afterEach(async () => {
    await sandbox.shell(`losetup -d "$(readlink disk)"`);
    await sandbox.remove();
  });

  test.each([
    ["directory", "ln -s ../private mnt/s; chown -h nobody mnt/s", 1],
    ["file", "mkdir mnt/s; ln -s ../../private/$name mnt/s", 0],
  ])("the status file is not written through a linked %s", async (_, link, code) => {
    await sandbox.shell(EXT4);
    await call("start");
    await sandbox.shell(`name=fs_$(uname -n); mkdir private; echo kept >private/$name; ${link}`);
    const deep = { OCF_CHECK_LEVEL: "20", statusfile_prefix: "s/" };
    expect(await call("monitor", deep)).toMatchObject({ code });
    expect(await call("stop", deep)).toMatchObject({ code: 0 });
    expect((await sandbox.shell("cat private/*")).trim()).toBe("kept");
  });

  test("a start that was granted another disk changes nothing, not even by fsck", async () => {
    await sandbox.shell(`${EXT4}; debugfs -w -R "ssv state 0" disk`);
    const before = await checksum();
    for (const CRM_meta_quorate_disk of ["none", `uuid=${OTHER_UUID}`])
      expect(await call("start", { run_fsck: "force", CRM_meta_quorate_disk })).toEqual({
        code: OCF_EXIT.otherDisk,
        disk: REPORT,
      });
    expect([await checksum(), await call("monitor")]).toEqual([before, { code: 7, disk: null }]);
  });

  test("the start, a probe and a monitor report the granted disk", async () => {
    await sandbox.shell(EXT4);
    const running = { code: 0, disk: REPORT };
    expect(await call("start", { CRM_meta_quorate_disk: REPORT })).toEqual(running);
    expect(await call("monitor")).toEqual(running);
    await sandbox.shell(`mount --bind /bin/false "$(command -v blkid)"`);
    expect(await call("monitor", { CRM_meta_interval: "10000" })).toEqual(running);
  });

  test("a monitor reports the mounted disk of an older release, whatever device says", async () => {
    await sandbox.shell(EXT4);
    expect(await call("start", {}, false)).toEqual({ code: 0, disk: null });
    const parameters = { device: "/run/gone", CRM_meta_interval: "10000" };
    expect(await call("monitor", parameters)).toEqual({ code: 0, disk: REPORT });
  });

  test.each([
    ["fails", "exit 2"],
    ["times out", "exec sleep 10"],
  ])("the next monitor reads the disk again if blkid %s", async (_, script) => {
    await sandbox.shell(EXT4);
    await call("start", {}, false);
    const recurring = { CRM_meta_interval: "10000" };
    await sandbox.shell(fakeBlkid(script));
    expect(await call("monitor", recurring)).toEqual({ code: 0, disk: null });
    await sandbox.shell(`umount -l "$(command -v blkid)"`);
    expect(await call("monitor", recurring)).toEqual({ code: 0, disk: REPORT });
  });

  test("a start reads past the cache", async () => {
    // The open device keeps its cached blocks, while the image changes as a LUN would
    await sandbox.shell(`${EXT4}
      sleep 60 <disk >/dev/null 2>&1 &
      sleep 0.2; blkid -p disk
      mkfs.ext4 -q -F -U ${OTHER_UUID} "$(readlink image)"`);
    expect(await call("start", { CRM_meta_quorate_disk: REPORT })).toEqual({
      code: OCF_EXIT.otherDisk,
      disk: `uuid=${OTHER_UUID}`,
    });
  });

  test.each([
    ["finds nothing", "exit 2", "ext4"],
    ["finds nothing of any type", "exit 2", ""],
    ["finds only a partition entry", "exit 0", "ext4"],
    ["is killed", "kill -9 $$", "ext4"],
    ["cannot be run", "exit 127", "ext4"],
  ])("a start fails and changes nothing if blkid %s", async (_, script, fstype) => {
    await sandbox.shell(`${EXT4}; ${fakeBlkid(script)}`);
    const before = await checksum();
    const start = await call("start", { fstype, CRM_meta_quorate_disk: "none" });
    expect([start, await checksum()]).toEqual([{ code: 1, disk: null }, before]);
  });

  test("before the cluster grants disks, a start mounts even if blkid fails", async () => {
    await sandbox.shell(`${EXT4}; ${fakeBlkid("exit 2")}`);
    expect(await call("start")).toEqual({ code: 0, disk: null });
  });

  test("without a grant to compare, the start mounts what it finds", async () => {
    await sandbox.shell(EXT4);
    expect(await call("start")).toEqual({ code: 0, disk: REPORT });
  });

  test.each<[string, string, Record<string, string>]>([
    ["has no UUID", "mkfs.ext4 -q -F -U clear disk", {}],
    ["is a tmpfs", "", { device: "tmpfs", fstype: "tmpfs" }],
    ["is a bind mount", "mkdir from", { device: "/run/from", fstype: "none", options: "bind" }],
    ["is only read", EXT2, { fstype: "ext2", options: "ro", run_fsck: "no" }],
  ])("a file system that %s needs no grant", async (_, script, parameters) => {
    await sandbox.shell(script);
    const start = await call("start", { ...parameters, CRM_meta_quorate_disk: "none" });
    const running = { code: 0, disk: null };
    expect([start, await call("monitor", parameters)]).toEqual([running, running]);
  });

  test.each<[string, string, Record<string, string>, string]>([
    ["a journal is replayed", EXT4, { options: "ro" }, ""],
    ["the type on the disk counts", EXT4, { fstype: "ext2", options: "ro", run_fsck: "no" }, ""],
    ["fsck writes", EXT2, { fstype: "ext2", options: "ro" }, ""],
    ["the last option counts", EXT2, { fstype: "ext2", options: "ro,rw", run_fsck: "no" }, ""],
    ["an image", EXT4, { device: "/run/image", options: "loop" }, ""],
    ["a copy", EXT4, { uuid_is_shared: "true" }, " copies=yes"],
    ["a node's own disk", EXT4, { force_clones: "true" }, " per-node=yes"],
    ["GFS2", pretend("gfs2"), { fstype: "gfs2" }, " clustered=yes"],
    ["GFS2 with fsck", pretend("gfs2"), { fstype: "gfs2", run_fsck: "force" }, ""],
    ["ext4 that is called GFS2", EXT4, { fstype: "gfs2" }, ""],
    [
      "btrfs",
      pretend("btrfs"),
      { fstype: "btrfs", options: "ro,subvol=a b/" },
      " subvolume=/a%20b",
    ],
    ["a LUN", inSys({ "device/wwid": `naa.${WWID}` }), {}, ` wwid=${WWID}`],
    ["multipath", inSys({ "dm/uuid": `mpath-3${WWID}` }), {}, ` wwid=${WWID}`],
    [
      "a partition",
      inSys({ partition: "2", "../device/wwid": `naa.${WWID}` }),
      {},
      ` wwid=${WWID}-2`,
    ],
    ["a mapped partition", inSys({ "dm/uuid": `part2-mpath-3${WWID}` }), {}, ` wwid=${WWID}-2`],
    ["a virtual disk", inSys({ "device/wwid": "t10.ATA QEMU HARDDISK QM00001" }), {}, ""],
  ])("a grant is needed: %s", async (_, script, parameters, fields) => {
    await sandbox.shell(script);
    expect(await call("start", { ...parameters, CRM_meta_quorate_disk: "none" })).toEqual({
      code: OCF_EXIT.otherDisk,
      disk: `${REPORT}${fields}`,
    });
  });
});
