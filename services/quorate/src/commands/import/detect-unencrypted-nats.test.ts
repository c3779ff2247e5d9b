import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, type Server, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tlsFilesOf, writeTlsFiles } from "@quorate/runtime";
import { afterEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import { hasPlainBus } from "./detect-unencrypted-nats.ts";

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server that sends `text` to every client, and returns its port. */
async function greet(text: string): Promise<number> {
  const server = createServer((socket) => void socket.on("error", () => {}).end(text));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
}

test.each([
  { name: "of this cluster", text: 'INFO {"cluster":"web","port":4222} \r\nPING\r\n', want: true },
  { name: "with TLS", text: 'INFO {"cluster":"web","tls_required":true} \r\n', want: false },
  { name: "of another cluster", text: 'INFO {"cluster":"other"} \r\n', want: false },
  {
    name: "with Debian's default configuration",
    text: 'INFO {"server_name":"a"} \r\n',
    want: false,
  },
  { name: "with an invalid greeting", text: "INFO {nonsense}\r\n", want: false },
  { name: "that sends nothing", text: "", want: false },
])("returns $want for a server $name", async ({ text, want }) => {
  expect(await hasPlainBus("127.0.0.1", "web", await greet(text))).toBe(want);
});

test("returns false if nothing listens", async () => {
  const port = await greet("");
  servers.pop()?.close();
  expect(await hasPlainBus("127.0.0.1", "web", port)).toBe(false);
});

test("distinguishes real servers with and without TLS", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-plain-"));
  const project = join(import.meta.dirname, "../../../../..");
  const binary = await findNatsServer(join(project, ".cache"));
  const paths = { data: directory };
  const ring = { key: "5a".repeat(32), former: null };
  mkdirSync(join(directory, "tls"));
  await writeTlsFiles({ paths, ring, cluster: "web", node: "a", addresses: [], now: new Date() });
  try {
    for (const tls of [undefined, tlsFilesOf(paths)]) {
      const [port = 0, routes = 0] = await freePorts(2);
      const places = { listen: `127.0.0.1:${port}`, clusterListen: `127.0.0.1:${routes}` };
      const server = await startNatsServer({
        ...places,
        binary,
        dir: join(directory, String(port)),
        name: "a",
        cluster: "web",
        routes: [],
        storeDir: join(directory, "store"),
        jetStream: false,
        ...(tls === undefined ? {} : { tls }),
      });
      expect(await hasPlainBus("127.0.0.1", "web", port)).toBe(tls === undefined);
      await server.stop();
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
