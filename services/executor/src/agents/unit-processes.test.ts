import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type UnitStatus, parseUnitStatuses } from "@quorate/ocf";
import { expect, onTestFinished, test } from "vitest";
import { readUnitProcesses } from "./unit-processes.ts";

const GROUP = "system.slice/web.service";
/** Above the largest pid that Linux assigns. */
const NO_PID = 5_000_000;

function unit(properties: string): UnitStatus {
  const output = `${properties}\nId=web.service\nActiveState=failed\n`;
  return parseUnitStatuses(["web"], output)!.get("web")!;
}

function mountWith(files: Readonly<Record<string, string>>): string {
  const mount = mkdtempSync(join(tmpdir(), "quorate-cgroup-"));
  onTestFinished(() => rmSync(mount, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(mount, path)), { recursive: true });
    writeFileSync(join(mount, path), text);
  }
  return mount;
}

test.each([
  { layout: "v2", hierarchy: "." },
  { layout: "hybrid", hierarchy: "unified" },
  { layout: "v1", hierarchy: "systemd" },
])("finds the live processes of a subgroup with cgroup $layout", async ({ hierarchy }) => {
  const mount = mountWith({
    [`${hierarchy}/cgroup.procs`]: "1\n",
    [`${hierarchy}/${GROUP}/workers/cgroup.procs`]: `${process.pid}\n${NO_PID}\n`,
  });
  const { inGroup } = await readUnitProcesses(unit(`ControlGroup=/${GROUP}`), mount);
  expect(inGroup.map(({ pid }) => pid)).toEqual([process.pid]);
});

test.each(["cgroup.events", "tasks"])("sees in %s that a group is in use", async (file) => {
  const mount = mountWith({ "cgroup.procs": "", [`${GROUP}/${file}`]: "populated 1\n" });
  const { isPopulated } = await readUnitProcesses(unit(`ControlGroup=/${GROUP}`), mount);
  expect(isPopulated).toBe(true);
});

test("a removed group is empty, but a missing hierarchy is an error", async () => {
  const status = unit(`ControlGroup=/${GROUP}`);
  const none = { inGroup: [], isPopulated: false, withMainPid: null };
  expect(await readUnitProcesses(status, mountWith({ "cgroup.procs": "" }))).toEqual(none);
  await expect(readUnitProcesses(status, mountWith({}))).rejects.toThrow("no control groups");
});
