import { expect, test } from "vitest";
import { bootMountsIn, fstabStarts } from "./fstab.ts";

const DISK = { device: "/dev/sdb", directory: "/srv/data", fstype: "ext4" };
const NFS = { ...DISK, device: "files:/data", fstype: "nfs" };
const GFS2 = { ...DISK, fstype: "gfs2" };
const DISKS = {
  numbers: new Map([
    ["/dev/sdb", 16],
    ["/dev/disk/by-path/lun-1", 16],
    ["/dev/sdc", 32],
  ]),
  devices: [{ name: "/dev/sdb", content: { type: "ext4", id: "ab-12", label: "my data" } }],
};

function startsFor(line: string, parameters: Record<string, string>, isCloned = false) {
  const subject = { resource: "data", standard: "ocf", type: "Filesystem", parameters, isCloned };
  return fstabStarts(subject, bootMountsIn(line), DISKS);
}

test.each([
  ["/dev/sdb /mnt ext4 defaults 0 2", true],
  ["  /dev/sdb\t/mnt", true],
  ["/dev/disk/by-path/lun-1 /mnt ext4 nofail", true],
  ['UUID="AB-12" /mnt ext4 _netdev', true],
  [String.raw`LABEL=my\040data /mnt ext4 ro`, true],
  ["/dev/disk/by-uuid/ab-12 /mnt auto defaults", true],
  ["/dev/sdb /mnt ext4 noauto,x-systemd.automount", true],
  ["/dev/sdb /mnt ext4 noauto,auto", true],
  ["/dev/sdc /srv//data/ ext4 defaults", true],
  ["tmpfs /srv/data/cache tmpfs defaults", true],
  ["/dev/sdb /srv/data ext4 defaults,noauto", false],
  ["#/dev/sdb /srv/data ext4 defaults", false],
  ["/dev/sdc /srv ext4 defaults", false],
  ["UUID=cd-34 /srv/database ext4 defaults", false],
])("the line %j interferes with a disk: %s", (line, want) => {
  expect(startsFor(line, DISK).length > 0).toBe(want);
});

test.each([
  ["files:/data /mnt nfs defaults", NFS, false, false],
  ["files:/data /srv/data nfs defaults", NFS, false, true],
  ["files:/data /srv/data nfs defaults", NFS, true, false],
  ["files:/data /srv/data nfs x-systemd.automount", NFS, true, true],
  ["files:/other /srv/data nfs defaults", NFS, true, true],
  ["/dev/sdb /mnt gfs2 defaults", GFS2, true, false],
  ["/dev/sdb /srv/data gfs2 defaults", GFS2, true, true],
  ["/dev/sdb /mnt ext4 defaults", { ...DISK, force_clones: "true" }, true, false],
])("the line %j interferes with %j, cloned %s: %s", (line, parameters, isCloned, want) => {
  expect(startsFor(line, parameters, isCloned).length > 0).toBe(want);
});

test("the text names the line without its options, which may hold a password", () => {
  expect(startsFor("//files/data /srv/data cifs password=secret", DISK)).toEqual([
    {
      resource: "data",
      text: "/etc/fstab mounts //files/data on /srv/data",
      remedy: "remove that line, or add noauto to its options",
    },
  ]);
});
