/**
 * An HTTP server that records the events it receives, for tests and the demo. It verifies their
 * signature as a real receiver should: `Quorate-Signature: sha256=<hex>` is the HMAC-SHA-256 of the
 * body under the shared secret.
 *
 * To run it standalone (Node 24): `node integration-tests/peers/webhook-sink.ts [--listen
 * 127.0.0.1:8080] [--secret-file FILE]`. It prints one JSON line once it listens, and one per
 * request.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import { type IncomingMessage, type ServerResponse, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { parseArgs } from "node:util";

export interface ReceivedEvent {
  /** True if the signature matches the body. Always false if the sink has no secret. */
  readonly verified: boolean;
  readonly headers: Readonly<Record<string, string>>;
  /** The parsed body, or null if it is not a JSON object. */
  readonly event: Readonly<Record<string, unknown>> | null;
  readonly atMs: number;
}

/**
 * A fault to inject:
 * - `status`: answers with that status (plus `location`, `retryAfter` and the body `says`) and
 *   records nothing. With `text`, only requests that contain the text are affected.
 * - `hang`: never answers.
 */
export type WebhookFault =
  | { readonly kind: "none" | "hang" }
  | {
      readonly kind: "status";
      readonly status: number;
      readonly location?: string;
      readonly retryAfter?: string;
      readonly text?: string;
      readonly says?: string;
    };

export interface WebhookSink {
  readonly url: string;
  /** The accepted events (answered with 204), in order of arrival. */
  events(): readonly ReceivedEvent[];
  /** The number of requests so far, including rejected ones. */
  requests(): number;
  setFault(fault: WebhookFault): void;
  close(): Promise<void>;
}

export interface WebhookSinkOptions {
  /** Default 127.0.0.1. */
  readonly address?: string;
  /** Default 0: any free port. */
  readonly port?: number;
  /** If set, a request without a valid signature gets a 401 and is not recorded. */
  readonly secret?: string;
  readonly onEvent?: (event: ReceivedEvent) => void;
}

const BODY_MAX = 1_048_576;

export async function startWebhookSink(options: WebhookSinkOptions = {}): Promise<WebhookSink> {
  const kept: ReceivedEvent[] = [];
  let fault: WebhookFault = { kind: "none" };
  let requests = 0;

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await readBody(request);
    requests += 1;
    if (fault.kind === "hang") return;
    if (fault.kind === "status" && body.includes(fault.text ?? ""))
      return void response.writeHead(fault.status, headersOf(fault)).end(fault.says);
    const headers = Object.fromEntries(
      Object.entries(request.headers).map(([name, value]) => [name, String(value)]),
    );
    const verified =
      options.secret !== undefined &&
      isSignatureValid(body, headers["quorate-signature"] ?? "", options.secret);
    if (options.secret !== undefined && !verified) return void response.writeHead(401).end();
    const event = { verified, headers, event: parseObject(body), atMs: Date.now() };
    kept.push(event);
    options.onEvent?.(event);
    response.writeHead(204).end();
  }

  const server = createServer((request, response) => {
    answer(request, response).catch(() => response.destroy());
  });
  await new Promise<void>((resolve, reject) =>
    server.once("error", reject).listen(options.port ?? 0, options.address ?? "127.0.0.1", resolve),
  );
  const { address, port } = server.address() as AddressInfo;
  return {
    url: `http://${address}:${port}/`,
    events: () => [...kept],
    requests: () => requests,
    setFault: (next) => void (fault = next),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function headersOf({
  location,
  retryAfter,
}: Extract<WebhookFault, { kind: "status" }>): Record<string, string> {
  return {
    ...(location === undefined ? {} : { location }),
    ...(retryAfter === undefined ? {} : { "retry-after": retryAfter }),
  };
}

/** Verifies the signature header in constant time. */
export function isSignatureValid(body: Buffer, header: string, secret: string): boolean {
  const wanted = Buffer.from(`sha256=${createHmac("sha256", secret).update(body).digest("hex")}`);
  const given = Buffer.from(header);
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > BODY_MAX) throw new Error("body is too large");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function parseObject(body: Buffer): Record<string, unknown> | null {
  try {
    const value: unknown = JSON.parse(body.toString("utf8"));
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      listen: { type: "string", default: "127.0.0.1:8080" },
      "secret-file": { type: "string" },
    },
  });
  const [address = "127.0.0.1", port = "8080"] = values.listen.split(":");
  const file = values["secret-file"];
  const secret =
    file === undefined ? {} : { secret: readFileSync(file, "utf8").replace(/\r?\n$/, "") };
  const sink = await startWebhookSink({
    address,
    port: Number(port),
    ...secret,
    onEvent: (event) => process.stdout.write(`${JSON.stringify(event)}\n`),
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const)
    process.once(signal, () => void sink.close().then(() => process.exit(0)));
  process.stdout.write(`${JSON.stringify({ ready: true, url: sink.url })}\n`);
}

if (import.meta.main) await main();
