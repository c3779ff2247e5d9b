import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { FileWatch } from "./file-watch.ts";

/** Longer than any test waits, so a change can only be detected through inotify. */
const HOUR_MS = 3_600_000;

function watched({ quietMs = HOUR_MS, afterRead = () => {} } = {}) {
  const dir = mkdtempSync(join(tmpdir(), "quorate-watch-"));
  mkdirSync(join(dir, "etc"));
  const file = join(dir, "etc", "key");
  const counted = { reads: 0 };
  const read = async () => {
    counted.reads += 1;
    const text = await readFile(file, "utf8").catch(() => "none");
    afterRead();
    return text;
  };
  const watch = new FileWatch([file], read, quietMs);
  onTestFinished(() => {
    watch.close();
    rmSync(dir, { recursive: true });
  });
  const look = () => watch.look();
  const lookOften = async () => {
    for (let count = 0; count < 10; count++) await look();
  };
  return { dir, file, counted, look, lookOften };
}

test("an unchanged or missing file is read only twice", async () => {
  for (const isThere of [true, false]) {
    const { file, counted, look, lookOften } = watched();
    if (isThere) writeFileSync(file, "one");
    await lookOften();
    expect([await look(), counted.reads]).toEqual([isThere ? "one" : "none", 2]);
  }
});

test("detects that a file is created, written, replaced and removed", async () => {
  const { dir, file, look, lookOften } = watched();
  const replace = () => {
    writeFileSync(join(dir, "next"), "three");
    renameSync(join(dir, "next"), file);
  };
  const changes = [
    ["one", () => writeFileSync(file, "one")],
    ["two", () => writeFileSync(file, "two")],
    ["three", replace],
    ["none", () => rmSync(file)],
  ] as const;
  for (const [text, change] of changes) {
    await lookOften();
    change();
    await expect.poll(look).toBe(text);
  }
});

test("detects a change to a symlink's target", async () => {
  const { dir, file, look, lookOften } = watched();
  writeFileSync(join(dir, "real"), "one");
  symlinkSync(join(dir, "real"), file);
  await lookOften();
  writeFileSync(join(dir, "real"), "two");
  await expect.poll(look).toBe("two");
});

test("a change between the read and the watch is detected by the next poll", async () => {
  const { file, look } = watched({ afterRead: () => writeFileSync(file, "late") });
  expect([await look(), await look()]).toEqual(["none", "late"]);
});

test("reads on every poll if the directory does not exist", async () => {
  const { dir, counted, lookOften } = watched();
  rmSync(join(dir, "etc"), { recursive: true });
  await lookOften();
  expect(counted.reads).toBe(10);
});

test("rereads periodically, because inotify can miss changes", async () => {
  const { counted, look } = watched({ quietMs: 20 });
  await expect.poll(() => look().then(() => counted.reads)).toBeGreaterThan(3);
});
