import { expect, test } from "vitest";
import { isExemptAddress } from "./no-proxy.ts";

test.each([
  ["localhost, fd00::/8", "fd12::5", true],
  ["[fd00::]/8", "fd12::5", true],
  ["fd00::/16", "fd12::5", false],
  ["FD12:0:0::5", "fd12::5", true],
  ["[fd12::5]:443", "fd12::5", true],
  ["[fd12::5]:80", "fd12::5", false],
  ["::/0", "192.0.2.1", false],
  ["192.0.2.0/33,192.0.2.0/,/,", "192.0.2.1", false],
  ["0.0.0.0/0", "chat.example.org", false],
])("no_proxy=%s covers %s: %s", (list, host, want) => {
  expect(isExemptAddress(list, { host, port: "443" })).toBe(want);
});
