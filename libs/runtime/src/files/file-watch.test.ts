import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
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
  const poll = () => watch.poll();
  const pollOften = async () => {
    for (let count = 0; count < 10; count++) await poll();
  };
  return { watch, dir, file, counted, poll, pollOften };
}

test("an unchanged or missing file is read only twice", async () => {
  for (const isThere of [true, false]) {
    const { file, counted, poll, pollOften } = watched();
    if (isThere) writeFileSync(file, "one");
    await pollOften();
    expect([await poll(), counted.reads]).toEqual([isThere ? "one" : "none", 2]);
  }
});

test("detects that a file is created, written, replaced and removed", async () => {
  const { dir, file, poll, pollOften } = watched();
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
    await pollOften();
    change();
    await expect.poll(poll).toBe(text);
  }
});

test("detects a change to a symlink's target", async () => {
  const { dir, file, poll, pollOften } = watched();
  writeFileSync(join(dir, "real"), "one");
  symlinkSync(join(dir, "real"), file);
  await pollOften();
  writeFileSync(join(dir, "real"), "two");
  await expect.poll(poll).toBe("two");
});

test("a change between the read and the watch is detected by the next poll", async () => {
  const { file, poll } = watched({ afterRead: () => writeFileSync(file, "late") });
  expect([await poll(), await poll()]).toEqual(["none", "late"]);
});

test("reads on every poll if the directory does not exist", async () => {
  const { dir, counted, pollOften } = watched();
  rmSync(join(dir, "etc"), { recursive: true });
  await pollOften();
  expect(counted.reads).toBe(10);
});

test("rereads periodically, because inotify can miss changes", async () => {
  const { counted, poll } = watched({ quietMs: 20 });
  await expect.poll(() => poll().then(() => counted.reads)).toBeGreaterThan(3);
});

test("scheduled polls are rare until a file changes", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { watch, file, pollOften } = watched();
  const onDue = vi.fn<() => void>();
  const pollsPerSecond = () => {
    onDue.mockClear();
    vi.advanceTimersByTime(1_000);
    return onDue.mock.calls.length;
  };
  watch.schedule(250, onDue);
  expect(pollsPerSecond()).toBe(4);
  await pollOften();
  expect(pollsPerSecond()).toBe(1);
  writeFileSync(file, "new");
  await expect.poll(pollsPerSecond).toBe(4);
  watch.close();
  expect(pollsPerSecond()).toBe(0);
});
