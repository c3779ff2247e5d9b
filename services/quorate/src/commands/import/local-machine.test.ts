import { networkInterfaces } from "node:os";
import { expect, test } from "vitest";
import { localMachine } from "./local-machine.ts";

test("resolves a name from the hosts file", async () => {
  const addresses = await localMachine().lookup("localhost");
  expect(addresses.length).toBeGreaterThan(0);
  expect(addresses.every((address) => /^(?:127\.|::1$)/.test(address))).toBe(true);
});

test("does not pass an option-like name to getent", async () => {
  expect(await localMachine().lookup("--help")).toEqual([]);
});

const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
const own = all.find(({ internal, family }) => !internal && family === "IPv4");

// Skipped without a network interface
test.skipIf(own === undefined)("finds the local address in the subnet of an address", () => {
  const { address, cidr } = own!;
  expect(localMachine().localAddressInSubnet(address)).toBe(address);
  const [, bits = "32"] = cidr?.split("/") ?? [];
  const last = Number(address.split(".")[3]);
  const neighbour = address.replace(/\d+$/, String(last ^ 1));
  if (Number(bits) <= 31) expect(localMachine().localAddressInSubnet(neighbour)).not.toBeNull();
});

test("ignores the loopback network", () => {
  expect(localMachine().localAddressInSubnet("127.0.0.1")).toBeNull();
});
