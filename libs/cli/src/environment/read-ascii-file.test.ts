import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readAsciiFile } from "./read-ascii-file.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-read-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const LONG = `<cib>${"<a/>\n".repeat(300_000)}</cib>`;

test.each([
  { name: "a long document", bytes: Buffer.from(LONG), want: LONG },
  { name: "an empty file", bytes: Buffer.alloc(0), want: "" },
  { name: "a non-ASCII character at the end", bytes: Buffer.from(`${LONG}é`), want: null },
  { name: "a NUL", bytes: Buffer.from("<cib>\0</cib>"), want: null },
  { name: "a compressed file", bytes: Buffer.from("BZh91AY"), want: null },
  {
    name: "a file above the size limit",
    bytes: Buffer.from(`<${" ".repeat(2_000_000)}`),
    want: null,
  },
])("$name", ({ bytes, want }) => {
  const file = join(directory, "file");
  writeFileSync(file, bytes);
  expect(readAsciiFile(file, 2_000_000) === want).toBe(true);
});

test("returns null for a directory or a missing file", () => {
  expect([readAsciiFile(directory, 99), readAsciiFile(join(directory, "none"), 99)]).toEqual([
    null,
    null,
  ]);
});
