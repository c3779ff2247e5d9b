/**
 * Tests that a client whose server's node dies gets a TCP reset as soon as the server's address has
 * moved, so that the client stops waiting for a reply and reconnects.
 */
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { type Socket, createConnection } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KIND, type TestCluster, measured, startTestCluster } from "./testbed/test-cluster.ts";

/**
 * The number of failovers to test. The reset time quoted in the docs was measured with ten rounds.
 */
const ROUNDS = Number(process.env["QUORATE_WAITING_ROUNDS"] ?? "1");
const PORT = 5_005;
/** A server that accepts connections and never answers. It daemonizes once it listens. */
const SERVE = `
  use Socket;
  socket(my $s, AF_INET, SOCK_STREAM, 0); setsockopt($s, SOL_SOCKET, SO_REUSEADDR, 1);
  bind($s, pack_sockaddr_in(${PORT}, INADDR_ANY)) or die $!; listen($s, 5);
  exit if fork;
  my @kept; while (accept(my $c, $s)) { push @kept, $c }`;
const LIMIT_MS = 3_000;

let cluster: TestCluster;
// Skipped without root and private namespaces
const withNetwork = test.runIf(KIND === "namespaces");
beforeAll(async () => {
  if (KIND === "namespaces") cluster = await startTestCluster({ nodes: 3, groups: 1 });
});
afterAll(() => cluster?.close());

async function serve(node: string): Promise<void> {
  await cluster.machine(node).run(`perl -e '${SERVE}' </dev/null >/dev/null 2>&1`);
}

async function connect(): Promise<Socket> {
  const client = createConnection(PORT, cluster.layout.virtualAddresses[0]!);
  await once(client, "connect");
  client.write("question");
  return client;
}

/**
 * True if all nodes know of the client's connection, so that the next node to run the address can
 * reset the connection.
 */
function isKnown({ localPort }: Socket): boolean {
  const bytes = cluster.layout.virtualAddresses[0]!.split(".").map(Number);
  const address = Buffer.from(bytes).toString("hex");
  return [...cluster.machines.values()].every(({ place }) => {
    const file = join(place.dir, "run/agents/clients", address);
    return existsSync(file) && readFileSync(file, "utf8").includes(` ${localPort} `);
  });
}

withNetwork(
  "a waiting client is reset within 3 s of the address's move",
  { timeout: ROUNDS * 180_000 },
  async () => {
    await Promise.all([...cluster.machines.keys()].map(serve));
    for (let round = 0; round < ROUNDS; round += 1) {
      await cluster.settled();
      const node = (await cluster.nodeOf(0))!;
      const client = await connect();
      await cluster.until("the others to know of it", () => Promise.resolve(isKnown(client)));
      client.once("error", () => undefined); // the connection will be reset
      const ended = new Promise<number>((resolve) => {
        client.once("close", () => resolve(Date.now()));
      });
      const mark = cluster.events.mark();
      await cluster.machine(node).disconnect(); // as in a power loss, clients receive no TCP FIN
      const endedMs = await ended;
      const started = { type: "resource.started", resource: "server0_address", after: mark };
      const [moved] = await cluster.until("the address to move", async () => {
        const found = cluster.events.find(started);
        return found.length === 0 ? null : found;
      });
      const waitedMs = endedMs - moved!.atMs;
      measured("from the start of the address until its client goes on", waitedMs);
      expect(waitedMs).toBeLessThan(LIMIT_MS);
      await cluster.powerOn(node);
      await serve(node);
    }
  },
);
