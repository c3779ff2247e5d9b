/**
 * The web console's server. It has no credentials of its own: each request goes to the node's
 * `control.sock` with the browser's session, and the policy-engine checks that user's rights.
 */
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { getRequestListener } from "@hono/node-server";
import { parseHostPort } from "@quorate/setup";
import { type AppOptions, createApp } from "./http/app.ts";

export interface ConsoleOptions extends AppOptions {
  /** `HOST:PORT`. The host `*` means all addresses. */
  readonly listen: string;
  /** The certificate chain and its key as PEM, or null for plain HTTP. */
  readonly tls: { readonly cert: string; readonly key: string } | null;
}

export interface RunningConsole {
  readonly port: number;
  close(): Promise<void>;
}

const BUILT = import.meta.filename.endsWith(".ts") ? "../dist" : ".";
const PAGES = join(import.meta.dirname, BUILT, "console-pages");
const CONNECTIONS_MAX = 512;
const LIMITS = { headersTimeout: 10_000, requestTimeout: 15_000, handshakeTimeout: 10_000 };
/** Closes a connection without traffic. It exceeds the timeout of the slowest gRPC call. */
const IDLE_MS = 150_000;

export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { listen, tls } = options;
  const app = await createApp(options, PAGES);
  const handle = getRequestListener(app.fetch, { overrideGlobalObjects: false });
  const server =
    tls === null
      ? createHttpServer(LIMITS)
      : createHttpsServer({ ...LIMITS, cert: tls.cert, key: tls.key });
  server.on("request", (request, response) => void handle(request, response));
  server.maxConnections = CONNECTIONS_MAX;
  server.timeout = IDLE_MS;
  const { host, port } = parseHostPort(listen);
  await once(server.listen(host === "*" ? { port } : { host, port }), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      const closed = once(server.close(), "close");
      server.closeAllConnections();
      await closed;
    },
  };
}
