import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { isBadInput } from "./bad-input.ts";
import { readBytes, readBytesSync } from "./read-bytes.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-read-bytes-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe.each([
  { name: "readBytes", read: readBytes },
  { name: "readBytesSync", read: async (path: string, max?: number) => readBytesSync(path, max) },
])("$name", ({ read }) => {
  test("reads a file of exactly the limit, and refuses one more byte", async () => {
    const file = join(dir, "file");
    const bytes = Buffer.from(Uint8Array.from({ length: 200 * 1_024 }, (_, at) => at % 251));
    writeFileSync(file, bytes);
    expect((await read(file, bytes.length)).equals(bytes)).toBe(true);
    writeFileSync(file, "x", { flag: "a" });
    await expect(read(file, bytes.length)).rejects.toThrow("larger than the limit of 200 KiB");
  });

  test("refuses an endless device", async () => {
    await expect(read("/dev/zero")).rejects.toThrow("larger than the limit of 4 MiB");
  });

  test("passes on system errors", async () => {
    const error: unknown = await read(dir).catch((cause: unknown) => cause);
    expect([(error as NodeJS.ErrnoException).code, isBadInput(error)]).toEqual(["EISDIR", false]);
  });
});

test("stops reading an endless stream at the limit", async () => {
  let chunks = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (chunks = 1; ; chunks += 1) yield new Uint8Array(2 ** 20);
  }
  await expect(readBytes(endless())).rejects.toSatisfy(isBadInput);
  expect(chunks).toBe(5);
});
