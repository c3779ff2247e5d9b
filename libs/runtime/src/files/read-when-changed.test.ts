import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { readWhenChanged } from "./read-when-changed.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-changed-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
afterEach(() => void vi.useRealTimers());

const letFilesAge = (): void => void vi.setSystemTime(Date.now() + 1_100);

function watched(name: string): {
  readonly file: string;
  count: number;
  readonly ask: () => Promise<string>;
} {
  const file = join(dir, name);
  const read = readWhenChanged([file], async () => {
    found.count += 1;
    return readFile(file, "utf8");
  });
  const found = { file, count: 0, ask: read };
  return found;
}

test("reads an unchanged file once, and again after a change", async () => {
  const { file, ask } = watched("a");
  writeFileSync(file, "one");
  letFilesAge();
  const texts = [await ask(), await ask()];
  vi.useRealTimers();
  writeFileSync(file, "two"); // same inode and same size
  texts.push(await ask(), await ask());
  expect(texts).toEqual(["one", "one", "two", "two"]);
});

test("a recently written file is read every time", async () => {
  const { file, ask } = watched("b");
  for (const text of ["a", "b", "c", "d", "e"]) {
    writeFileSync(file, text);
    expect(await ask()).toBe(text);
  }
});

test("caches an unchanged file, but retries a missing one", async () => {
  const one = watched("c");
  await expect(one.ask()).rejects.toThrow("ENOENT");
  await expect(one.ask()).rejects.toThrow("ENOENT");
  expect(one.count).toBe(2);
  writeFileSync(one.file, "there");
  letFilesAge();
  for (let poll = 0; poll < 5; poll++) expect(await one.ask()).toBe("there");
  expect(one.count).toBe(3);
});
