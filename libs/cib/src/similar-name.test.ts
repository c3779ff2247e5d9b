import { expect, test } from "vitest";
import { similarName } from "./similar-name.ts";

const NAMES = ["IPaddr", "IPaddr2", "ip", "nic", "board", "cidr_netmask", "Filesystem"];

test.each([
  { given: "IPadr2", want: "IPaddr2" },
  { given: "ipaddr2", want: "IPaddr2" },
  { given: "ipp", want: "ip" },
  { given: "io", want: null },
  { given: "nik", want: "nic" },
  { given: "baord", want: "board" },
  { given: "bread", want: null },
  { given: "cidr-netmask", want: "cidr_netmask" },
  { given: "netmask", want: "cidr_netmask" },
  { given: "", want: null },
])("suggests $want for $given", ({ given, want }) => expect(similarName(given, NAMES)).toBe(want));

test("a name that is too long is not compared", () => {
  expect(similarName("Filesystem".repeat(9_999), NAMES)).toBeNull();
});
