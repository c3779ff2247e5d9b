import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { FileWatch } from "./file-watch.ts";

/** Longer than any test waits: what is found, the kernel has reported. */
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

test("a file that stays as it is, or missing, is read twice", async () => {
  for (const isThere of [true, false]) {
    const { file, counted, look, lookOften } = watched();
    if (isThere) writeFileSync(file, "one");
    await lookOften();
    expect([await look(), counted.reads]).toEqual([isThere ? "one" : "none", 2]);
  }
});

test("a file that is made, written, replaced and removed is found each time", async () => {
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

test("a change of what a link points to is found", async () => {
  const { dir, file, look, lookOften } = watched();
  writeFileSync(join(dir, "real"), "one");
  symlinkSync(join(dir, "real"), file);
  await lookOften();
  writeFileSync(join(dir, "real"), "two");
  await expect.poll(look).toBe("two");
});

test("a change between the reading and the watching is found by the next look", async () => {
  const { file, look } = watched({ afterRead: () => writeFileSync(file, "late") });
  expect([await look(), await look()]).toEqual(["none", "late"]);
});

test("without its folder the file is read at each look", async () => {
  const { dir, counted, lookOften } = watched();
  rmSync(join(dir, "etc"), { recursive: true });
  await lookOften();
  expect(counted.reads).toBe(10);
});

test("it is read again from time to time, as not every change is reported", async () => {
  const { counted, look } = watched({ quietMs: 20 });
  await expect.poll(() => look().then(() => counted.reads)).toBeGreaterThan(3);
});
