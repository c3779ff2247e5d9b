import { readFileSync } from "node:fs";
import { type AddressInfo, createConnection, createServer } from "node:net";
import { expect, test } from "vitest";
import { clientsOf } from "./tcp-table.ts";

const TCP = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0500000A:0D06 0900000A:C350 01 00000000:00000000 00:00000000 00000000     0        0 1 1 0 20
   1: 0500000A:0D06 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 2 1 0 20
   2: 0600000A:0D06 0900000A:C351 01 00000000:00000000 00:00000000 00000000     0        0 3 1 0 20
   3: 0500000A:0016 0900000A:C352 06 00000000:00000000 00:00000000 00000000     0        0 4 1 0 20
`;
const TCP6 = `   0: 0000000000000000FFFF00000500000A:01BB 0000000000000000FFFF00000900000A:C353 01 00000000:00000000
   1: B80D0120000000000000000005000000:01BB B80D0120000000000000000009000000:C354 01 00000000:00000000
`;

test("returns only the connections to the given address, from both tables", () => {
  expect(clientsOf("0a000005", TCP + TCP6)).toEqual([
    { address: "0a000009", port: 50_000, serverPort: 3_334 },
    { address: "0a000009", port: 50_003, serverPort: 443 },
  ]);
  const ipv6 = "20010db8000000000000000000000005";
  const client = `${ipv6.slice(0, -1)}9`;
  expect(clientsOf(ipv6, TCP6)).toEqual([{ address: client, port: 50_004, serverPort: 443 }]);
  expect(clientsOf("0a000007", TCP + TCP6)).toEqual([]);
});

test("parses the real kernel table", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const { port: serverPort } = server.address() as AddressInfo;
  const client = createConnection(serverPort, "127.0.0.1");
  await new Promise((resolve) => client.once("connect", resolve));
  const clients = clientsOf("7f000001", readFileSync("/proc/net/tcp", "utf8"));
  expect(clients).toContainEqual({ address: "7f000001", port: client.localPort, serverPort });
  client.destroy();
  server.close();
});
