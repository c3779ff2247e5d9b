import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { PUBLISHED_SECRETS, weaknessOfKey } from "./key-strength.ts";

const file = (text: string): Uint8Array => new TextEncoder().encode(text);

test.each([
  { key: "", want: "is missing" },
  { key: file("\n"), want: "is missing" },
  { key: "x7Kq2mZ9", want: "has fewer than 20 characters" },
  { key: file(`x7Kq2mZ9${" ".repeat(20)}`), want: "has fewer than 20 characters" },
  { key: "dcdebc13c41977eac8cca0023266a8b16d234262", want: "is a published example" },
  { key: file("0F8E5B1C7A9D42638BE07F15C4A6D2903E7B8C51\n"), want: "is a published example" },
  { key: createHash("sha1").digest("hex"), want: "is a published example" },
  { key: file(`${createHash("sha256").digest("hex")}  -\n`), want: "is a published example" },
  { key: '"dcdebc13c41977eac8cca0023266a8b16d234262"', want: "is a published example" },
  { key: "a".repeat(40), want: "is a simple pattern" },
  { key: "0123456789abcdef".repeat(4), want: "is a simple pattern" },
  { key: new Uint8Array(128), want: "is a simple pattern" },
  { key: Uint8Array.from({ length: 256 }, (_, at) => at), want: "is a simple pattern" },
  { key: "correct-horse-battery-staple", want: "looks like a passphrase" },
  { key: "ThisIsMySecretKeyForTheCluster2009!", want: "looks like a passphrase" },
  { key: file("the key of our web cluster\n"), want: "looks like a passphrase" },
])("case %#: the key $want", ({ key, want }) => expect(weaknessOfKey(key)).toBe(want));

test("every published secret is weak", () => {
  expect(PUBLISHED_SECRETS.filter((secret) => weaknessOfKey(secret) === null)).toEqual([]);
});

test.each([
  { name: "an MD5 sum", bytes: 16, encode: (key: Buffer) => key.toString("hex") },
  { name: "md5sum's line", bytes: 16, encode: (key: Buffer) => `${key.toString("hex")}  -\n` },
  { name: "hex in a file", bytes: 32, encode: (key: Buffer) => file(`${key.toString("hex")}\n`) },
  { name: "base64", bytes: 32, encode: (key: Buffer) => key.toString("base64") },
  { name: "a few bytes", bytes: 32, encode: (key: Buffer) => key },
  { name: "corosync-keygen's file", bytes: 256, encode: (key: Buffer) => key },
])("accepts random keys: $name", ({ bytes, encode }) => {
  const keys = Array.from({ length: 1_000 }, (_, seed) =>
    createHash("shake256", { outputLength: bytes }).update(String(seed)).digest(),
  );
  expect(keys.map(encode).flatMap((key) => weaknessOfKey(key) ?? [])).toEqual([]);
});
