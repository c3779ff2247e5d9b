import { expect, test } from "vitest";
import { chooseAddress, chooseName, readLinks } from "./own-place.ts";

const cards = (...addresses: string[]): { address: string; device: string }[] =>
  addresses.map((address, at) => ({ address, device: `eth${at}` }));

test.each([
  { what: "the only one", own: ["10.0.0.1"], want: "10.0.0.1" },
  { what: "the IPv4 address of the only card", own: ["10.0.0.1", "fd00::1"], want: "10.0.0.1" },
  { what: "a single IPv6 address", own: ["fd00::1"], want: "fd00::1" },
  {
    what: "what the host name stands for",
    own: ["10.0.0.1", "10.1.0.1"],
    named: ["10.1.0.1"],
    want: "10.1.0.1",
  },
  {
    what: "not one that only this machine has",
    own: ["10.0.0.1", "10.1.0.1"],
    named: ["127.0.1.1"],
    want: /several addresses.*10\.0\.0\.1 \(eth0\), 10\.1\.0\.1 \(eth1\)/,
  },
  { what: "what is asked for", own: ["10.0.0.1", "10.1.0.1"], given: "10.1.0.1", want: "10.1.0.1" },
  {
    what: "nothing that the machine does not have",
    own: ["10.0.0.1"],
    given: "10.0.0.9",
    want: /no address of this machine; it has 10\.0\.0\.1/,
  },
  { what: "no name", own: ["10.0.0.1"], given: "node1", want: /is no address;/ },
  { what: "nothing without a network", own: [], want: /connect it to a network first/ },
])("the address is $what", ({ own, named = [], given, want }) => {
  const chosen = chooseAddress(cards(...own), { given, named });
  expect(chosen.ok ? chosen.value : chosen.error).toEqual(
    typeof want === "string" ? want : expect.stringMatching(want),
  );
});

test("the name is the host's, without its domain", () => {
  expect(chooseName(undefined, "node1.example.org")).toEqual({ ok: true, value: "node1" });
  expect(chooseName("web-1", "node1")).toEqual({ ok: true, value: "web-1" });
  for (const name of ["localhost", "", "a b"]) {
    expect(chooseName(name, "node1")).toMatchObject({ error: expect.stringContaining("--node") });
  }
});

test("links are names with addresses", () => {
  const links = { "udp:san": "10.1.0.1", ib: "fd00::1" };
  expect(readLinks(["udp:san=10.1.0.1", "ib=fd00::1"])).toEqual({ ok: true, value: links });
  for (const wrong of ["10.1.0.1", "san=", "san=node1", "=10.1.0.1"]) {
    expect(readLinks([wrong])).toMatchObject({ error: expect.stringContaining(`got ${wrong}`) });
  }
  expect(readLinks(["a=10.1.0.1", "a=10.1.0.2"])).toMatchObject({ ok: false });
});
