import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { kernelTables } from "./read-kernel-tcp-connections.ts";
import { clientsOf } from "./tcp-table.ts";

function kernel() {
  const dir = mkdtempSync(join(tmpdir(), "quorate-net-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const head = "Tcp: MaxConn ActiveOpens PassiveOpens AttemptFails CurrEstab InSegs";
  return {
    read: kernelTables(dir),
    count: (line: string) => writeFileSync(join(dir, "snmp"), `Ip: 1\n${head}\nTcp: -1 ${line}\n`),
    table: (text: string) => writeFileSync(join(dir, "tcp"), text),
  };
}

test.each([
  { name: "only data was sent", counts: "3 4 0 2 900", want: "old" },
  { name: "one client connected and another disconnected", counts: "3 5 0 2 900", want: "new" },
  { name: "this machine connected", counts: "4 4 0 2 900", want: "new" },
  { name: "a connection ended", counts: "3 4 0 1 900", want: "new" },
])("returns the $want table if $name", async ({ counts, want }) => {
  const { read, count, table } = kernel();
  count("3 4 0 2 100");
  table("old");
  await read();
  count(counts);
  table("new");
  expect(await read()).toBe(want);
});

test("rereads the table on every call without counters, and periodically if they are unchanged", async () => {
  const { read, count, table } = kernel();
  for (const text of ["a", "b"]) {
    table(text);
    expect(await read()).toBe(text);
  }
  count("3 4 0 2 100");
  await read();
  table("c");
  for (let look = 0; look < 30; look++) await read();
  expect(await read()).toBe("c");
});

test("returns all of a table that takes several reads", async () => {
  const { read, table } = kernel();
  const text = Array.from({ length: 50_000 }, (_, row) => row).join("\n");
  table(text);
  expect(await read()).toBe(text);
});

test("includes a new local connection in the next table", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const read = kernelTables();
  await read();
  const client = connect(port, "127.0.0.1");
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  await Promise.all([once(client, "connect"), once(server, "connection")]);
  const found = { address: "7f000001", port: client.localPort, serverPort: port };
  expect(clientsOf("7f000001", await read())).toContainEqual(found);
});
