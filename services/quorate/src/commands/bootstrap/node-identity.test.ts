import { expect, test } from "vitest";
import { chooseAddress, chooseName, readLinks } from "./node-identity.ts";

const cards = (...addresses: string[]): { address: string; device: string }[] =>
  addresses.map((address, at) => ({ address, device: `eth${at}` }));

test.each([
  { what: "uses the only address", own: ["10.0.0.1"], want: "10.0.0.1" },
  { what: "prefers IPv4", own: ["10.0.0.1", "fd00::1"], want: "10.0.0.1" },
  { what: "uses a single IPv6 address", own: ["fd00::1"], want: "fd00::1" },
  {
    what: "uses the host name's address",
    own: ["10.0.0.1", "10.1.0.1"],
    named: ["10.1.0.1"],
    want: "10.1.0.1",
  },
  {
    what: "ignores a host name that resolves to loopback",
    own: ["10.0.0.1", "10.1.0.1"],
    named: ["127.0.1.1"],
    want: /several addresses.*10\.0\.0\.1 \(eth0\), 10\.1\.0\.1 \(eth1\)/,
  },
  {
    what: "uses the given address",
    own: ["10.0.0.1", "10.1.0.1"],
    given: "10.1.0.1",
    want: "10.1.0.1",
  },
  {
    what: "rejects a non-local address",
    own: ["10.0.0.1"],
    given: "10.0.0.9",
    want: /not a local address; this machine has 10\.0\.0\.1/,
  },
  { what: "rejects a host name", own: ["10.0.0.1"], given: "node1", want: /is not an IP address;/ },
  { what: "fails without a network", own: [], want: /connect it to a network first/ },
])("address selection: $what", ({ own, named = [], given, want }) => {
  const chosen = chooseAddress(cards(...own), { given, named });
  expect(chosen.ok ? chosen.value : chosen.error).toEqual(
    typeof want === "string" ? want : expect.stringMatching(want),
  );
});

test("defaults the node name to the host name without its domain", () => {
  expect(chooseName(undefined, "node1.example.org")).toEqual({ ok: true, value: "node1" });
  expect(chooseName("web-1", "node1")).toEqual({ ok: true, value: "web-1" });
  for (const name of ["localhost", "", "a b"]) {
    expect(chooseName(name, "node1")).toMatchObject({ error: expect.stringContaining("--node") });
  }
});

test("parses links as NAME=ADDRESS", () => {
  const links = { "udp:san": "10.1.0.1", ib: "fd00::1" };
  expect(readLinks(["udp:san=10.1.0.1", "ib=fd00::1"])).toEqual({ ok: true, value: links });
  for (const wrong of ["10.1.0.1", "san=", "san=node1", "=10.1.0.1"]) {
    expect(readLinks([wrong])).toMatchObject({ error: expect.stringContaining(`got ${wrong}`) });
  }
  expect(readLinks(["a=10.1.0.1", "a=10.1.0.2"])).toMatchObject({ ok: false });
});
