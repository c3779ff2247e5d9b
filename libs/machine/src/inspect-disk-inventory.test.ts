import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { topmostDevices } from "./inspect-disk-inventory.ts";

test("empty devices, multipath's paths and the disk below DRBD are left out", async () => {
  const sysfs = mkdtempSync(join(tmpdir(), "quorate-sysfs-"));
  onTestFinished(() => rmSync(sysfs, { recursive: true }));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(sysfs, path)), { recursive: true });
    writeFileSync(join(sysfs, path), `${text}\n`);
  };
  mkdirSync(join(sysfs, "class"));
  const devices = "sda sda/sda1 sdb sdb/sdb1 sdb/sdb2 dm-0 drbd0 loop0 cciss!c0d0";
  for (const device of devices.split(" ")) {
    write(`${device}/size`, device === "loop0" ? "0" : "8");
    symlinkSync(join(sysfs, device), join(sysfs, "class", basename(device)));
  }
  write("sda/holders/dm-0", "");
  write("dm-0/dm/name", "mpatha");
  write("sdb/sdb1/holders/drbd0", "");
  expect(await topmostDevices(join(sysfs, "class"))).toEqual([
    "/dev/cciss/c0d0",
    "/dev/drbd0",
    "/dev/mapper/mpatha",
    "/dev/sdb",
    "/dev/sdb2",
  ]);
});
