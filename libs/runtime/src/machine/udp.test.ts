import { parseHostPort } from "@quorate/setup";
import { afterEach, expect, test } from "vitest";
import { type UdpOptions, type UdpSocket, openUdp } from "./udp.ts";

const open: UdpSocket[] = [];
afterEach(async () => {
  for (const socket of open.splice(0)) await socket.close();
});

async function socket(options: UdpOptions): Promise<UdpSocket> {
  const made = await openUdp(options);
  open.push(made);
  return made;
}

const next = (on: UdpSocket) =>
  new Promise<{ text: string; port: number }>((resolve) =>
    on.onMessage((payload, from) =>
      resolve({ text: Buffer.from(payload).toString(), port: from.port }),
    ),
  );

test.each(["127.0.0.1:0", "[::1]:0"])("datagrams between two sockets on %s", async (bind) => {
  const [a, b] = [await socket({ bind }), await socket({ bind })];
  const received = next(b);
  a.send(Buffer.from("beat"), b.address.host, b.address.port);
  expect(await received).toEqual({ text: "beat", port: a.address.port });
});

test("a link-local address has a zone", () => {
  expect(parseHostPort("[fe80::1%eth0.7]:7694")).toEqual({ host: "fe80::1%eth0.7", port: 7694 });
});

test("a multicast group reaches every member of the host", async () => {
  const multicast = { group: "239.255.76.94", interfaceAddress: "127.0.0.1" };
  const first = await socket({ bind: "0.0.0.0:0", multicast });
  const second = await socket({ bind: `0.0.0.0:${first.address.port}`, multicast });
  const received = Promise.all([next(first), next(second)]);
  second.send(Buffer.from("all"), multicast.group, first.address.port);
  expect((await received).map(({ text }) => text)).toEqual(["all", "all"]);
});

test("leaks no socket if the interface does not exist yet", async () => {
  const probe = await openUdp({ bind: "0.0.0.0:0" });
  const bind = `0.0.0.0:${probe.address.port}`;
  await probe.close();
  const multicast = { group: "239.255.76.94", interfaceAddress: "203.0.113.1" };
  await expect(openUdp({ bind, multicast })).rejects.toThrow();
  await socket({ bind });
});

test("rejects a port in use and a foreign address; counts send errors without throwing", async () => {
  const a = await socket({ bind: "127.0.0.1:0" });
  await expect(openUdp({ bind: `127.0.0.1:${a.address.port}` })).rejects.toMatchObject({
    code: "QUORATE_CONFIG_INVALID",
  });
  await expect(openUdp({ bind: "203.0.113.1:0" })).rejects.toMatchObject({
    code: "QUORATE_CONFIG_INVALID",
  });
  await expect(openUdp({ bind: "nonsense" })).rejects.toMatchObject({
    code: "QUORATE_CONFIG_INVALID",
  });
  a.send(Buffer.alloc(70_000), "127.0.0.1", 9);
  await expect.poll(() => a.sendErrors()).toBe(1);
});

test("sending after close is silent", async () => {
  const a = await openUdp({ bind: "127.0.0.1:0" });
  await a.close();
  await a.close();
  a.send(Buffer.from("late"), "127.0.0.1", 9);
});
