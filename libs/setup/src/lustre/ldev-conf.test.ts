import { expect, test } from "vitest";
import { readLdevConf } from "./ldev-conf.ts";
import { failoverUnits } from "./lustre-site.ts";

/** The lines of a file are separated by semicolons here. */
const read = (lines: string) => readLdevConf(lines.replaceAll(";", "\n"));

function issues(lines: string): readonly string[] {
  const result = read(lines);
  const all = result.ok ? result.value.warnings : result.error;
  return all.map(({ place, severity, message }) => `${place?.line} ${severity}: ${message}`);
}

test.each([
  ["# nothing", "1 error: lists no target"],
  ["# title;;a b f-OST0000", "3 error: expected 4 to 6 fields"],
  ["a b f-OST0000 /d - /r more", "1 error: expected 4 to 6 fields"],
  ["- b f-OST0000 /d", '1 error: "-" is not a host name'],
  ["a b,c f-OST0000 /d", '1 error: "b,c" is not a host name'],
  ["a a f-OST0000 /d", "1 error: a is its own partner"],
  ["a A f-OST0000 /d", "1 error: A is spelled a"],
  ["a b ../x /d", '1 error: "../x" is not a label'],
  ["a b .. /d", '1 error: ".." is not a label'],
  ["a b - /d", '1 error: "-" is not a label'],
  ["a b shelf1 /d", "1 warning: the label shelf1 names no role"],
  ["a b f-OST0000 p/d", '1 error: "p/d" is not a device'],
  ["a b f-OST0000 lvm:/d", '1 error: "lvm:/d" is not a device'],
  ["a b f-OST0000 zfs:p", '1 error: "zfs:p" is not a device'],
  ["a b f-OST0000 /dev/*", '1 error: "/dev/*" is not a device'],
  ["a b f-OST0000 /d none", '1 error: "none" is not a journal'],
  ["a b f-OST0000 /d /d", "1 error: /d is both"],
  ["a b f-OST0000 zfs:p/d /cache", "1 error: a ZFS target has no journal"],
  ["a b f-OST000a /d;a b f-OST000A /e", "2 error: the label f-OST000A is already used in line 1"],
  ["a b f-MGS0000 /d;a b f-MGS0001 /e", "2 error: f already has a management target"],
  ["a b MGS /d;a c f-OST0000 /e;b a f-OST0001 /f", "2 error: a fails over to c, but in line 1"],
  ["a b MGS /d;b c f-OST0000 /e", "2 error: b fails over to c, but in line 1"],
  ["a - MGS /d;b a f-OST0000 /e", "2 error: b fails over to a, but in line 1 a has no partner"],
  ["a b MGS zfs:p/m;b a f-OST0000 zfs:p/o", "2 error: the pool p has the home a in line 1"],
  ["a s MGS zfs:p/m;b s f-OST0000 zfs:p/o", "2 error: the pool p has the home a in line 1"],
  ["a b MGS zfs:p/m - /c;a b f-OST0000 zfs:q/o - /c", "1 warning: the cache file /c is not used"],
  ["a b MGS /d;b a f-MDT0000 /d", "2 error: /d is already used by MGS"],
  ["a b MGS /d /j;a b f-OST0000 /j", "2 error: /j is already used by MGS"],
  ["a b MGS /d;a b f-MDT0000 /d;a b f-MDT0001 /d", "3 error: /d is already used by f-MDT0000"],
  ["a b MGS /dev/disk/by-id/x;c d f-OST0000 /dev/disk/by-id/x", "2 error: /dev/disk/by-id/x is"],
  ["a - MGS /d;a - f-OST0000 /e", "1 warning: a has no partner"],
  ["a b MGS /dev/sdb", "1 warning: /dev/sdb may be another disk on b"],
  ["a b MGS /dev/sdb", "use /dev/mapper/NAME"],
  ["a b MGS /dev/dm-3", "never unmounts it: use /dev/mapper/NAME"],
  ["a b MGS /dev/disk/by-id/wwn-0x6", "never unmounts it: use /dev/mapper/NAME"],
  ["a b MGS /dev/vg/mgt;a b OST0 /dev/mapper/ost0", "1 warning: if /dev/vg/mgt is a multipath"],
  ["a b MGS md:/dev/md0", "1 warning: no raidtab"],
  ["a b MGS /d /dev/md1p2", "1 warning: the cluster will not assemble /dev/md1p2"],
  ["a b MGS zfs:p/m;c d f-OST0000 zfs:p/o", "2 warning: a also has a pool p"],
])("%s gives %s", (lines, want) => {
  expect(issues(lines)).toEqual([expect.stringContaining(want)]);
});

test.each([
  ["a b f-OST0000 /o;a b f-MDT0000 /m", "f-OST0000: f-OST0000<f-MDT0000, f-MDT0000: f-MDT0000"],
  [
    "a b f-OST0000 zfs:p/o;a b f-MDT0000 zfs:p/m;a b MGS zfs:p/g",
    "p: MGS f-MDT0000<MGS f-OST0000<MGS",
  ],
  [
    "a b MGS zfs:p/m;a b f-MDT0000 zfs:p/m;b a g-OST0000 zfs:q/o",
    "p: f-MDT0000, q: g-OST0000<f-MDT0000",
  ],
  [
    "a b MGS zfs:p/g;c d f-MGS0000 zfs:p/g;d c f-OST0000 zfs:q/o",
    "p: MGS, p.c: f-MGS0000, q: f-OST0000<f-MGS0000",
  ],
  [
    "a s 1f-OST0000 zfs:p:1/o;b s 1f-OST0001 zfs:p_1/o",
    "p_1: lustre.1f-OST0000, p_1.b: lustre.1f-OST0001",
  ],
  [
    "a b OST0000 zfs:p/o;a b f-MDT0000 zfs:p/m;a b f-MGS zfs:p/g",
    "p: f-MGS f-MDT0000<f-MGS OST0000<f-MGS",
  ],
  ["a b ost1 zfs:p/o;a b mdt0 zfs:p/m", "p: lustre.mdt0 lustre.ost1<lustre.mdt0"],
  ["a b power zfs:p/o;a b MGT zfs:p/g", "p: MGT lustre.power<MGT"],
  ["a b f-MGS zfs:p/f;a b g-MGS zfs:p/g;a b OST0000 zfs:p/o", "p: f-MGS g-MGS OST0000"],
])("the units of %s", (lines, want) => {
  const result = read(lines);
  const units = failoverUnits(result.ok ? result.value.targets : []).map(({ name, targets }) => {
    const ids = targets.map(({ id, after }) => (after === null ? id : `${id}<${after}`));
    return `${name}: ${ids.join(" ")}`;
  });
  expect(units.join(", ")).toBe(want);
});
