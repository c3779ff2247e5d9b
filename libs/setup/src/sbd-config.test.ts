import { err, ok } from "@quorate/core";
import { expect, test } from "vitest";
import { readSbdConfig } from "./sbd-config.ts";

test("reads the devices and the watchdog, and reports what works differently", () => {
  const read = readSbdConfig(
    `#SBD_DEVICE="/dev/old"
SBD_DEVICE="/dev/disk/by-id/a; /dev/disk/by-id/b;"  # two disks
SBD_PACEMAKER=yes
SBD_STARTMODE=clean
SBD_WATCHDOG_DEV=/dev/watchdog1
SBD_WATCHDOG_TIMEOUT=15
SBD_TIMEOUT_ACTION=flush,reboot
SBD_OPTS=
`,
    [err("/a is gone"), err("/b is gone")],
  );
  if (!read.ok || read.value === null) throw new Error("not read");
  const { notes, ...settings } = read.value;
  const devices = ["/dev/disk/by-id/a", "/dev/disk/by-id/b"];
  expect(settings).toEqual({ watchdog: "/dev/watchdog1", timeoutMs: 15_000, devices });
  expect(notes.map(({ kind, subject }) => `${kind} ${subject}`)).toEqual([
    "changed SBD_WATCHDOG_DEV",
    "taken SBD_DEVICE",
    "missing SBD_WATCHDOG_TIMEOUT",
    "unneeded SBD_PACEMAKER",
    "changed SBD_STARTMODE",
    "unneeded SBD_TIMEOUT_ACTION",
    "unneeded SBD_OPTS",
  ]);
});

test.each([
  { headers: [ok(60), ok(10)], timeoutMs: 60_000, kind: "taken" },
  { headers: [err("/a is gone"), ok(10)], timeoutMs: 10_000, kind: "taken" },
  { headers: [ok(5), ok(5)], timeoutMs: null, kind: "taken" },
  { headers: [ok(1), ok(1)], timeoutMs: 2_000, kind: "changed" },
])("the first readable header overrides the file: $timeoutMs", ({ headers, timeoutMs, kind }) => {
  const read = readSbdConfig("SBD_DEVICE=/a;/b\nSBD_WATCHDOG_TIMEOUT=15\n", headers);
  const note = expect.objectContaining({ kind, subject: "SBD_WATCHDOG_TIMEOUT" });
  expect(read).toMatchObject({ value: { timeoutMs, notes: expect.arrayContaining([note]) } });
});

test("a file without settings imports nothing", () => {
  expect(readSbdConfig("# SBD_DEVICE=/dev/a\n", [])).toEqual({ ok: true, value: null });
});

test.each([
  ["SBD_DEVICE=/a;/b;/c;/d", /1 to 3 absolute paths/],
  ["SBD_DEVICE=sdb", /absolute paths .* got "sdb"/],
  ["SBD_WATCHDOG_DEV=/dev/null", /without which SBD is unsafe/],
  ["SBD_WATCHDOG_TIMEOUT=soon", /2 to 600 seconds/],
])("refuses %s, and names the line", (setting, want) => {
  const read = readSbdConfig(`SBD_PACEMAKER=yes\n${setting}\n`, []);
  const issue = { place: { line: 2 }, message: expect.stringMatching(want) };
  expect(read).toMatchObject({ ok: false, error: [issue] });
});
