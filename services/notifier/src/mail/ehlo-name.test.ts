import { expect, test } from "vitest";
import { addressLiteral, fullName } from "./ehlo-name.ts";

const ADDRESSES: Readonly<Record<string, string>> = { node1: "127.0.1.1", node2: "10.0.0.2" };
const NAMES: Readonly<Record<string, string>> = {
  "127.0.1.1": "node1.example.org",
  "10.0.0.2": "localhost.localdomain",
};

async function found(table: Readonly<Record<string, string>>, key: string): Promise<string> {
  const value = table[key];
  if (value === undefined) throw new Error("ENOTFOUND");
  return value;
}

test.each([
  { hostname: "node1", want: "node1.example.org" },
  { hostname: "node2", want: null },
  { hostname: "node3", want: null },
  { hostname: "mail.example.net", want: "mail.example.net" },
])("resolves the host name $hostname to $want", async ({ hostname, want }) => {
  const addressOf = (name: string): Promise<string> => found(ADDRESSES, name);
  const nameOf = (address: string): Promise<string> => found(NAMES, address);
  expect(await fullName({ hostname: () => hostname, addressOf, nameOf })).toBe(want);
});

test("formats IPv4 and IPv6 address literals", () => {
  expect(["10.0.0.2", "fd00::2"].map(addressLiteral)).toEqual(["[10.0.0.2]", "[IPv6:fd00::2]"]);
});
