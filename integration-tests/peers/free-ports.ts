import { randomInt } from "node:crypto";
import { type ListenOptions, type Server, createServer } from "node:net";

/** Below Linux's default ephemeral range, so that no outgoing connection takes one of them. */
const PORTS = { first: 20_000, end: 32_768 };
const ATTEMPTS_MAX = 1_000;

/**
 * Returns TCP ports that are free on `host`. No other caller, in any process, gets the same ports
 * until this process exits.
 */
export async function freePorts(count: number, host = "127.0.0.1"): Promise<number[]> {
  const ports: number[] = [];
  for (let attempt = 0; ports.length < count; attempt += 1) {
    if (attempt === ATTEMPTS_MAX) throw new Error(`found no ${count} free ports on ${host}`);
    const port = randomInt(PORTS.first, PORTS.end);
    // An abstract socket is a lock that the kernel releases when the process exits
    const lock = await listen({ path: `\0quorate-test-port-${port}` });
    if (lock === null) continue;
    lock.unref();
    const probe = await listen({ host, port });
    if (probe === null) continue;
    await new Promise((resolve) => probe.close(resolve));
    ports.push(port);
  }
  return ports;
}

/** Returns null if the address is in use. */
function listen(address: ListenOptions): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) =>
      error.code === "EADDRINUSE" ? resolve(null) : reject(error),
    );
    server.listen(address, () => resolve(server));
  });
}
