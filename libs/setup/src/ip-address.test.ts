import { isIP } from "node:net";
import { expect, test } from "vitest";
import { isNumericAddress, withPort } from "./ip-address.ts";

const ADDRESSES = [
  "10.0.0.1",
  "255.255.255.255",
  "10.0.0.256",
  "10.0.0",
  "10.0.0.1.",
  "1.2.3.4.5",
  "node1",
  "",
  "::",
  "::1",
  "fd00::1",
  "fe80::1%eth0",
  "1:2:3:4:5:6:7:8",
  "1:2:3:4:5:6:7",
  "1:2:3:4:5:6:7:8:9",
  "1::2::3",
  "::ffff:10.0.0.1",
  "::10.0.0.1:1",
  "12345::",
  "1:2",
  ":::",
  "10.0.0.1:4222",
];

test.each(ADDRESSES)('agrees with Node.js on whether "%s" is an IP address', (text) =>
  expect(isNumericAddress(text)).toBe(isIP(text) !== 0),
);

test("puts an IPv6 address in brackets before the port", () => {
  expect([withPort("10.0.0.1", 1), withPort("::1", 1)]).toEqual(["10.0.0.1:1", "[::1]:1"]);
});
