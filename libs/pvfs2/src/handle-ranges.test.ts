import { expect, test } from "vitest";
import { handleRanges } from "./handle-ranges.ts";

test("one server gets the same ranges as from pvfs2-genconfig of OrangeFS 2.9", () => {
  expect(handleRanges(1)).toStrictEqual({
    meta: ["3-4611686018427387904"],
    data: ["4611686018427387905-9223372036854775806"],
  });
});

test("sixteen servers get the ranges of the example in the OrangeFS manual", () => {
  const { meta, data } = handleRanges(16);
  expect([meta[0], meta[15], data[0], data[14]]).toStrictEqual([
    "3-288230376151711745",
    "4323455642275676148-4611686018427387890",
    "4611686018427387891-4899916394579099633",
    "8646911284551352293-8935141660703064035",
  ]);
});

test.each([2, 3, 7, 64])("the ranges of %i servers are contiguous and stay below 2^63", (count) => {
  const { meta, data } = handleRanges(count);
  let next = 3n;
  for (const range of [...meta, ...data]) {
    const [first, last] = range.split("-").map(BigInt) as [bigint, bigint];
    expect([first, last > first]).toStrictEqual([next, true]);
    next = last + 1n;
  }
  expect([meta.length, data.length, next < 2n ** 63n]).toStrictEqual([count, count, true]);
});
