import { execFileSync } from "node:child_process";
import {
  closeSync,
  constants,
  lchownSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { replaceFile } from "./replace-file.ts";

vi.setConfig({ testTimeout: 60_000 });

const OTHER = 65_534;

let top: string;
let path: string;
let target: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "quorate-replace-"));
  [path, target] = [join(top, "backup.xml"), join(top, "target")];
  writeFileSync(target, "old", { mode: 0o644 });
});
afterEach(() => rmSync(top, { recursive: true }));

test("the user's own link is followed, and only the user can read the new file", async () => {
  symlinkSync(target, path);
  await replaceFile(path, "secret");
  expect([readFileSync(target, "utf8"), statSync(target).mode & 0o777]).toEqual(["secret", 0o600]);
});

// Skipped without root
describe.runIf(process.getuid?.() === 0)("another account's entry", () => {
  test("a link is not followed", async () => {
    symlinkSync(target, path);
    lchownSync(path, OTHER, OTHER);
    await expect(replaceFile(path, "secret")).rejects.toThrow("another account");
    expect(readFileSync(target, "utf8")).toBe("old");
  });

  test("a FIFO gets nothing", async () => {
    execFileSync("mkfifo", [path]);
    lchownSync(path, OTHER, OTHER);
    const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    onTestFinished(() => closeSync(reader));
    await expect(replaceFile(path, "secret")).rejects.toThrow("another account");
    expect(readFileSync(reader, "utf8")).toBe("");
  });
});
