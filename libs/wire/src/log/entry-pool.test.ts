import { expect, test } from "vitest";
import { pooledCopy } from "./entry-pool.ts";

test("copies of any size keep their content, whatever happens to the originals", () => {
  const sizes = [0, 1, 4_096, 4_097, 40_000, ...Array.from({ length: 500 }, (_, size) => size)];
  const originals = sizes.map((size, index) => new Uint8Array(size).fill((index % 255) + 1));
  const expected = originals.map(String);
  const copies = originals.map(pooledCopy);
  for (const original of originals) original.fill(0);
  expect(copies.map(String)).toEqual(expected);
});

test("a thousand small entries share a few buffers", () => {
  const buffers = Array.from({ length: 1_000 }, () => pooledCopy(new Uint8Array(200)).buffer);
  expect(new Set(buffers).size).toBeLessThan(10);
});
