import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isOpenInParent } from "./is-open-in-parent.ts";

test("a file counts as open only while the process has a descriptor of it", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-open-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "cib.xml");
  expect(await isOpenInParent(file, process.pid)).toBe(false);
  const descriptor = openSync(file, "w");
  expect(await isOpenInParent(file, process.pid)).toBe(true);
  closeSync(descriptor);
  expect(await isOpenInParent(file, process.pid)).toBe(false);
});
