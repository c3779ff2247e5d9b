/** These tests use a fake resolver and open no connections. */
import type { LookupFunction } from "node:net";
import { expect, test } from "vitest";
import { guardedLookup, isLinkLocal } from "./link-local.ts";

test.each([
  { host: "169.254.0.1", want: true },
  { host: "169.255.0.1", want: false },
  { host: "::ffff:169.254.7.7", want: true },
  { host: "[fe80::1]", want: true },
  { host: "fe80::1%eth0", want: true },
  { host: "febf::1", want: true },
  { host: "fec0::1", want: false },
  { host: "64:ff9b::169.254.7.7", want: true },
  { host: "127.0.0.1", want: false },
  { host: "hooks.example.org", want: false },
])("$host: $want", ({ host, want }) => expect(isLinkLocal(host)).toBe(want));

const NAMES: Readonly<Record<string, readonly string[]>> = {
  "good.example.org": ["192.0.2.1", "2001:db8::1"],
  "bad.example.org": ["169.254.7.7", "fe80::1"],
  "both.example.org": ["169.254.7.7", "192.0.2.1"],
};

const resolver: LookupFunction = (name, _, done) => {
  const found = NAMES[name];
  if (found === undefined) return done(new Error("ENOTFOUND"), []);
  return done(
    null,
    found.map((address) => ({ address, family: address.includes(":") ? 6 : 4 })),
  );
};

function look(name: string, all: boolean): Promise<unknown> {
  return new Promise((resolve) => {
    guardedLookup(resolver, isLinkLocal)(name, { all }, (error, found) => {
      resolve(error === null ? found : error.message);
    });
  });
}

test.each([
  { name: "good.example.org", all: false, want: "192.0.2.1" },
  { name: "both.example.org", all: true, want: [{ address: "192.0.2.1", family: 4 }] },
  { name: "both.example.org", all: false, want: "192.0.2.1" },
  { name: "bad.example.org", all: true, want: "bad.example.org resolves to 169.254.7.7, fe80::1" },
  { name: "gone.example.org", all: true, want: "ENOTFOUND" },
])("$name (all: $all): $want", async ({ name, all, want }) => {
  expect(await look(name, all)).toEqual(want);
});
