import { networkInterfaces } from "node:os";
import { expect, test } from "vitest";
import { thisMachine } from "./this-machine.ts";

test("a name of the hosts file is found without a name server", async () => {
  const addresses = await thisMachine().lookup("localhost");
  expect(addresses.length).toBeGreaterThan(0);
  expect(addresses.every((address) => /^(?:127\.|::1$)/.test(address))).toBe(true);
});

test("what is no name is none, and no option of a program either", async () => {
  expect(await thisMachine().lookup("--help")).toEqual([]);
});

const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
const own = all.find(({ internal, family }) => !internal && family === "IPv4");

test.skipIf(own === undefined)("its own address is near itself and its neighbours", () => {
  const { address, cidr } = own!;
  expect(thisMachine().ownAddressNear(address)).toBe(address);
  const [, bits = "32"] = cidr?.split("/") ?? [];
  const last = Number(address.split(".")[3]);
  const neighbour = address.replace(/\d+$/, String(last ^ 1));
  if (Number(bits) <= 31) expect(thisMachine().ownAddressNear(neighbour)).not.toBeNull();
});

test("loopback is no network in which other nodes are", () => {
  expect(thisMachine().ownAddressNear("127.0.0.1")).toBeNull();
});
