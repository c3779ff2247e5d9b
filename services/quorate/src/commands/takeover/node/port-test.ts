/** Tests that no firewall blocks Quorate's ports between the nodes, before Quorate uses them. */
import { createSocket } from "node:dgram";
import { createServer, isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { acceptsConnections } from "../../network/probe-port.ts";

export interface Endpoint {
  readonly protocol: "tcp" | "udp";
  readonly address: string;
  readonly port: number;
}

const TRIES = 3;
const ANSWER_MS = 1_000;
const [QUESTION, ANSWER] = ["quorate takeover?", "quorate takeover!"];

/**
 * Answers on the endpoints, and returns the function that ends this. An endpoint that cannot be
 * opened is skipped: the node's survey reports it, or the other nodes do.
 */
export async function answerOn(endpoints: readonly Endpoint[]): Promise<() => Promise<void>> {
  const closers = await Promise.all(endpoints.map(answer));
  return async () => {
    await Promise.all(closers.map((close) => close()));
  };
}

/** Returns the endpoints that do not answer. */
export async function silentEndpoints(endpoints: readonly Endpoint[]): Promise<Endpoint[]> {
  const isSilent = await Promise.all(
    endpoints.map(async (endpoint) => {
      for (let tries = 0; tries < TRIES; tries += 1) if (await ask(endpoint)) return false;
      return true;
    }),
  );
  return endpoints.filter((_, at) => isSilent[at]);
}

function answer({ protocol, address, port }: Endpoint): Promise<() => Promise<void>> {
  return new Promise((resolve) => {
    const opened = (server: { close(done: () => void): unknown }): void =>
      resolve(() => new Promise((done) => void server.close(() => done())));
    if (protocol === "tcp") {
      const server = createServer((socket) => socket.destroy());
      server.on("error", () => resolve(() => Promise.resolve()));
      server.listen({ host: address, port }, () => opened(server));
      return;
    }
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    socket.on("error", () => opened(socket));
    socket.on("message", (text, from) => {
      if (text.toString() === QUESTION) socket.send(ANSWER, from.port, from.address);
    });
    socket.bind({ address, port }, () => opened(socket));
  });
}

async function ask({ protocol, address, port }: Endpoint): Promise<boolean> {
  if (protocol === "tcp") return acceptsConnections(address, port);
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  const answered = new Promise<boolean>((resolve) => {
    socket.on("error", () => resolve(false));
    socket.on("message", (text) => resolve(text.toString() === ANSWER));
  });
  socket.send(QUESTION, port, address);
  return Promise.race([answered, sleep(ANSWER_MS, false)]).finally(() => socket.close());
}
