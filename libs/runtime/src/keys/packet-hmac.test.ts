import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createPacketSeal, readKey } from "./packet-hmac.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-seal-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const body = new TextEncoder().encode("a beat");

test("a packet verifies with its signing key and yields its body", () => {
  const key = createPacketSeal("0123456789abcdef");
  expect(key.open(key.seal(body))).toEqual(body);
});

test.each([
  {
    name: "another key",
    spoil: (packet: Uint8Array) => createPacketSeal("fedcba9876543210").seal(packet.subarray(32)),
  },
  {
    name: "a changed body",
    spoil: (packet: Uint8Array) => packet.with(40 % packet.length, packet[40 % packet.length]! ^ 1),
  },
  { name: "a changed seal", spoil: (packet: Uint8Array) => packet.with(0, packet[0]! ^ 1) },
  { name: "a packet that is too short", spoil: (packet: Uint8Array) => packet.subarray(0, 31) },
  { name: "an empty packet", spoil: () => new Uint8Array() },
])("rejects $name", ({ spoil }) => {
  const key = createPacketSeal("0123456789abcdef");
  expect(key.open(spoil(key.seal(body)))).toBeNull();
});

test.each([
  { name: "15 bytes", text: "fifteen bytes!!\n", want: /keyFile .*at least 16 bytes, it has 15/ },
  {
    name: "not text",
    text: Buffer.from([0xff, 0xfe, 0x00, 0x80, ...Buffer.alloc(32, 7)]),
    want: /must be text/,
  },
  { name: "no file", text: null, want: /keyFile .*cannot be read/ },
])("rejects an invalid key file with an explanation: $name", async ({ text, want }) => {
  const path = join(dir, "key");
  rmSync(path, { force: true });
  if (text !== null) writeFileSync(path, text);
  const error = await readKey(path).catch((each: unknown) => each);
  expect(error).toMatchObject({
    code: "QUORATE_CONFIG_INVALID",
    message: expect.stringMatching(want),
  });
  if (typeof text === "string") expect(String(error)).not.toContain(text.trim());
});

test("the trailing newline is not part of the key", async () => {
  const path = join(dir, "good");
  writeFileSync(path, "0123456789abcdef\n");
  expect(await readKey(path)).toBe("0123456789abcdef");
});
