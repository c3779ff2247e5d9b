import { silentLogger } from "@quorate/runtime";
import { afterEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import type { BeatLink } from "./links.ts";
import { UdpLink } from "./udp-link.ts";

const open: BeatLink[] = [];
afterEach(async () => {
  for (const link of open.splice(0)) await link.close();
});

test("one packet to a multicast group reaches all nodes", async () => {
  const [port = 0] = await freePorts(1);
  const addresses = { a: "127.0.0.1", b: "127.0.0.2", c: "127.0.0.3" };
  const heard: string[] = [];
  for (const node of Object.keys(addresses)) {
    const link = { name: "udp:group", port, addresses, multicast: "239.255.76.95" };
    const onPacket = (packet: Uint8Array): void =>
      void heard.push(`${node}: ${new TextDecoder().decode(packet)}`);
    open.push(await UdpLink.open(link, { node, log: silentLogger, onPacket }));
  }
  const [first] = open;
  expect(first!.shared).toBe(true);
  first!.send(new TextEncoder().encode("beat"), "b");
  await expect.poll(() => heard.toSorted()).toEqual(["a: beat", "b: beat", "c: beat"]);
});

test("nodes stay connected during an address change, whichever learns of it first", async () => {
  const [port = 0] = await freePorts(1);
  const before = { name: "udp:lan", port, addresses: { a: "127.0.0.1", b: "127.0.0.2" } };
  const after = { ...before, addresses: { a: "127.0.0.1", b: "127.0.0.3" } };
  const heard: string[] = [];
  const openFor = async (node: string, link = before): Promise<UdpLink> => {
    const onPacket = (packet: Uint8Array): void =>
      void heard.push(`${node}: ${new TextDecoder().decode(packet)}`);
    const opened = await UdpLink.open(link, { node, log: silentLogger, onPacket });
    open.push(opened);
    return opened;
  };
  const [a, b] = [await openFor("a"), await openFor("b")];
  const talk = async (word: string): Promise<void> => {
    a.send(new TextEncoder().encode(word), "b");
    b.send(new TextEncoder().encode(word), "a");
    await expect.poll(() => heard).toEqual(expect.arrayContaining([`a: ${word}`, `b: ${word}`]));
  };
  await talk("before");
  a.use(after);
  await talk("a knows");
  b.use(after);
  await talk("both know");
  // A restarted process does not know the previous address.
  await b.close();
  heard.splice(0);
  a.send(new TextEncoder().encode("gone"), "b");
  await openFor("b", after);
  a.send(new TextEncoder().encode("again"), "b");
  await expect.poll(() => heard).toEqual(["b: again"]);
});

test("retries binding until the address becomes available", async () => {
  const [port = 0] = await freePorts(1);
  const addresses = { a: "127.0.0.1", b: "127.0.0.2" };
  const link = { name: "udp:lan", port, addresses };
  const taken = await UdpLink.open(link, { node: "b", log: silentLogger, onPacket: () => {} });
  const heard: string[] = [];
  const onPacket = (packet: Uint8Array): void => void heard.push(new TextDecoder().decode(packet));
  const late = await UdpLink.open(link, { node: "b", log: silentLogger, onPacket });
  open.push(late, await UdpLink.open(link, { node: "a", log: silentLogger, onPacket }));
  await taken.close();
  await expect
    .poll(() => {
      late.send(new TextEncoder().encode("here"), "a");
      return heard.length;
    })
    .toBeGreaterThan(0);
});
