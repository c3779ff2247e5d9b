import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { probeWrite } from "./probe-write.ts";

test("overwrites one small file, and reports a failure", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-probe-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await probeWrite(directory, 0);
  await probeWrite(directory, 1_000);
  expect(readFileSync(join(directory, "write-probe"), "utf8")).toBe("1970-01-01T00:00:01.000Z\n");
  await expect(probeWrite(join(directory, "gone"), 0)).rejects.toThrow("ENOENT");
});
