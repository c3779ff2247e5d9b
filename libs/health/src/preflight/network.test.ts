import { expect, test } from "vitest";
import { isInNetwork, isSameAddress } from "./network.ts";

test.each([
  ["10.0.0.50", "10.0.0.1", 24, true],
  ["10.0.1.50", "10.0.0.1", 24, false],
  ["10.0.1.50", "10.0.0.1", 16, true],
  ["10.0.0.50", "0.0.0.0", 0, true],
  ["fd00::50", "fd00::1", 64, true],
  ["fd00:0:0:1::50", "fd00::1", 64, false],
  ["10.0.0.50", "fd00::1", 0, false],
  ["example.com", "10.0.0.1", 0, false],
  ["10.0.0.256", "10.0.0.1", 0, false],
])("%s in the network %s/%i: %s", (address, base, prefix, want) => {
  expect(isInNetwork(address, { address: base, prefix })).toBe(want);
});

test.each([
  ["fe80::1%eth0", "FE80:0:0:0:0:0:0:1", true],
  ["::ffff:10.0.0.1", "::ffff:a00:1", true],
  ["::", "0:0:0:0:0:0:0:0", true],
  ["1::2::3", "1::2::3", false],
  ["1:2:3", "1:2:3", false],
  ["10.0.0.1", "10.0.0.1", true],
])("%s and %s are the same: %s", (one, other, want) => {
  expect(isSameAddress(one, other)).toBe(want);
});
