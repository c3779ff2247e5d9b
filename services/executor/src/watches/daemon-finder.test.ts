import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DaemonFinder } from "./daemon-finder.ts";

test("a pid file that is a link is not opened", async () => {
  const dir = mkdtempSync(join(tmpdir(), "pid-file-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "plain"), `${process.pid}\n`);
  symlinkSync("plain", join(dir, "link"));
  const query = async (program, ...args) => spawnSync(program, args, { encoding: "utf8" }).stdout;
  const finder = new DaemonFinder({ query });
  expect(await finder.fromPidFile(join(dir, "plain"))).toMatchObject([{ pid: process.pid }]);
  expect(await finder.fromPidFile(join(dir, "link"))).toEqual([]);
});
