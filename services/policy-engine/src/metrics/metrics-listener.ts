/** The read-only HTTP listener that Prometheus scrapes. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { reasonOf } from "@quorate/core";
import type { Logger } from "@quorate/runtime";
import { parseHostPort } from "@quorate/setup";

// An import of node:http would also load the WebSocket client, which takes 2 MB
const { createServer } = process.getBuiltinModule("node:http");

export interface MetricsListener {
  /** The port that the listener is bound to, or null while the address cannot be bound. */
  readonly port: number | null;
  close(): Promise<void>;
}

export interface MetricsListenerOptions {
  /** The address to listen on, as `HOST:PORT`. */
  readonly address: string;
  readonly render: () => Promise<string>;
  readonly log: Logger;
}

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
const CONNECTIONS_MAX = 16;
const REQUEST_TIMEOUT_MS = 10_000;
/** How long a response is cached, so that frequent scrapes cannot delay Raft. */
const FRESH_MS = 1_000;
const RETRY_MS = 10_000;

/**
 * Opens the metrics listener. If the address is in use, the promise still resolves, and binding is
 * retried until the listener is closed.
 */
export async function openMetricsListener(
  options: MetricsListenerOptions,
): Promise<MetricsListener> {
  const { address, render, log } = options;
  const { host, port } = parseHostPort(address);
  let latest: { readonly atMs: number; readonly text: Promise<string> } | null = null;
  let retry: NodeJS.Timeout | null = null;

  function text(): Promise<string> {
    const nowMs = performance.now();
    if (latest === null || nowMs - latest.atMs > FRESH_MS) latest = { atMs: nowMs, text: render() };
    return latest.text;
  }

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url?.split("?")[0];
    if (request.method !== "GET" && request.method !== "HEAD") {
      response.writeHead(405, { allow: "GET, HEAD" }).end("Only GET and HEAD are supported\n");
    } else if (path !== "/metrics") {
      response.writeHead(404).end("The metrics are at /metrics\n");
    } else {
      const body = await text();
      response.writeHead(200, { "content-type": CONTENT_TYPE }).end(body);
    }
  }

  const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS }, (request, response) => {
    answer(request, response).catch((error: unknown) => {
      latest = null;
      log.error({ error }, "cannot collect the metrics");
      response.writeHead(500).end("Cannot collect the metrics; see the policy-engine's log\n");
    });
  });
  server.maxConnections = CONNECTIONS_MAX;

  const listen = (): Promise<void> =>
    new Promise((resolve) => {
      const onListening = (): void => {
        server.off("error", onError);
        log.info({ address }, "serving Prometheus metrics");
        resolve();
      };
      const onError = (error: Error): void => {
        server.off("listening", onListening);
        log.error({ address, why: reasonOf(error) }, "cannot open the metrics port; retrying");
        retry = setTimeout(() => void listen(), RETRY_MS);
        resolve();
      };
      server.once("listening", onListening).once("error", onError).listen(port, host);
    });
  await listen();

  return {
    get port() {
      const bound = server.address();
      return bound === null || typeof bound === "string" ? null : bound.port;
    },
    async close() {
      if (retry !== null) clearTimeout(retry);
      if (!server.listening) return;
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      await closed;
    },
  };
}
