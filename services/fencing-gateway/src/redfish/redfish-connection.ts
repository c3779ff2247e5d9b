/**
 * HTTPS requests to one BMC, over connections that are kept open. A connection carries no request
 * until its certificate has passed the check, and no request goes to another host or port.
 */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { type SecureContext, type TLSSocket, connect } from "node:tls";
import { reasonOf } from "@quorate/core";
import { type Answer, RedfishError, ServiceBusy, UNAUTHORIZED } from "./redfish-answer.ts";
import type { Endpoint, Trust } from "./redfish-parameters.ts";

// An import of node:http would also load the WebSocket client, which takes 2 MB
const { Agent, request: httpRequest } = process.getBuiltinModule("node:http");

export interface Request {
  readonly method: "GET" | "POST" | "DELETE";
  /** A path, or a URL of the same service. */
  readonly link: string;
  readonly json?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** Called when the request may have reached the service. */
  readonly onSent?: () => void;
}

const CONNECT_MS = 20_000;
/** Firewalls silently drop idle connections, and a request would then wait for its timeout. */
const IDLE_MS = 30_000;
/** The resource of a system has 2 to 20 kB. */
const BODY_BYTES_MAX = 1_048_576;
const REDIRECTS_MAX = 3;
const REDIRECTS: readonly number[] = [307, 308];
/** These redirects allow the method to change, so only `GET` follows them. */
const GET_REDIRECTS: readonly number[] = [...REDIRECTS, 301, 302];
const BUSY: readonly number[] = [429, 503];
const HEADERS = { Accept: "application/json", "OData-Version": "4.0", "Cache-Control": "no-cache" };

/** The service closed a kept connection instead of answering. */
class StaleConnection extends RedfishError {}

export class RedfishConnection {
  readonly #endpoint: Endpoint;
  readonly #authorities: () => SecureContext;
  /** One free socket at most, so that the retry after a stale connection gets a new one. */
  readonly #agent = new Agent({ keepAlive: true, maxFreeSockets: 1, timeout: IDLE_MS });
  readonly #connecting = new Set<TLSSocket>();
  #isClosed = false;

  /** `authorities` is called only for a certificate that is neither pinned nor unchecked. */
  constructor(endpoint: Endpoint, authorities: () => SecureContext) {
    this.#endpoint = endpoint;
    this.#authorities = authorities;
    this.#agent.createConnection = (_options, onChecked) => {
      this.#connect(onChecked!);
      return undefined;
    };
  }

  /** Follows redirects within the service. Rejects with a `RedfishError`, or when aborted. */
  async send(request: Request): Promise<Answer> {
    const redirects = request.method === "GET" ? GET_REDIRECTS : REDIRECTS;
    let url = this.#resolve(request.link, this.#endpoint.origin);
    for (let count = 0; count <= REDIRECTS_MAX; count += 1) {
      const answer = await this.#exchange(url, request).catch((error: unknown) => {
        // Repeating is harmless: `ForceOff` and `On` name a state, not a change
        if (error instanceof StaleConnection) return this.#exchange(url, request);
        throw error;
      });
      if (BUSY.includes(answer.status) && answer.retryAfterMs !== null)
        throw new ServiceBusy(answer, answer.retryAfterMs);
      if (answer.location === null || !redirects.includes(answer.status)) return answer;
      url = this.#resolve(answer.location, url.href);
    }
    throw new RedfishError("refused", `more than ${REDIRECTS_MAX} redirects for ${request.link}`);
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#connecting) socket.destroy(new Error("the connection was closed"));
    this.#agent.destroy();
  }

  #resolve(link: string, base: string): URL {
    const url = URL.parse(link, base);
    if (url?.origin === this.#endpoint.origin) return url;
    const place = url === null ? "an invalid address" : `${url.protocol}//${url.host}`;
    throw new RedfishError(
      "refused",
      `the service refers to ${place}, which gets no credentials. If that is the BMC, correct ip ` +
        "and ipport",
    );
  }

  #connect(onChecked: (error: Error | null, socket: Duplex) => void): void {
    const { origin, trust } = this.#endpoint;
    const { hostname, port } = new URL(origin);
    const host = hostname.replace(/^\[(.*)\]$/, "$1");
    const socket = connect({
      host,
      port: Number(port || 443),
      ...(isIP(host) === 0 ? { servername: host } : {}),
      ...(trust.kind === "authorities" ? { secureContext: this.#authorities() } : {}),
      // The check follows below, where the error can name the certificate
      rejectUnauthorized: false,
    });
    const timer = setTimeout(() => socket.destroy(new Error("timed out")), CONNECT_MS);
    const end = (problem: string | null): void => {
      if (!this.#connecting.delete(socket)) return;
      clearTimeout(timer);
      if (problem !== null) socket.destroy();
      onChecked(problem === null ? null : new RedfishError("unreachable", problem), socket);
    };
    this.#connecting.add(socket);
    socket.setNoDelay(true);
    socket.on("error", (error) => end(`cannot be reached: ${reasonOf(error)}`));
    socket.once("secureConnect", () => end(certificateProblem(socket, trust)));
  }

  #exchange(url: URL, { method, json, headers, signal, onSent }: Request): Promise<Answer> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      if (this.#isClosed) throw new RedfishError("unreachable", "the connection was closed");
      const body = json === undefined ? undefined : JSON.stringify(json);
      const type = body === undefined ? {} : { "Content-Type": "application/json" };
      const request = httpRequest({
        agent: this.#agent,
        method,
        path: url.pathname + url.search,
        headers: { Host: url.host, ...HEADERS, ...type, ...headers },
      });
      const fail = (error: unknown): void => {
        reject(error);
        request.destroy();
      };
      // A request that still waits for its connection reports its own abort only afterwards
      const abort = (): void => {
        fail(signal.reason);
        // An idle connection may be just as dead, so the next request gets a new one
        if ((signal.reason as Error).name !== "TimeoutError") return;
        for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy();
      };
      signal.addEventListener("abort", abort);
      request.once("close", () => signal.removeEventListener("abort", abort));
      request.once("socket", () => onSent?.());
      request.on("error", (error: NodeJS.ErrnoException) => {
        if (error instanceof RedfishError) return fail(error);
        const isStale = request.reusedSocket && ["ECONNRESET", "EPIPE"].includes(error.code ?? "");
        const Failure = isStale ? StaleConnection : RedfishError;
        fail(new Failure("lost", `no valid answer: ${reasonOf(error)}`));
      });
      request.once("response", (response) => void readAnswer(response).then(resolve, fail));
      request.end(body);
    });
  }
}

function certificateProblem(socket: TLSSocket, trust: Trust): string | null {
  const fingerprint = socket.getPeerX509Certificate()?.fingerprint256 ?? "none";
  const remedy = `If this is the BMC's certificate, set ssl_fingerprint=${fingerprint}`;
  switch (trust.kind) {
    case "unchecked":
      return null;
    case "pinned":
      if (trust.fingerprints.includes(fingerprint.replaceAll(":", ""))) return null;
      return `its certificate does not match ssl_fingerprint. ${remedy}`;
    case "authorities":
      if (socket.authorized) return null;
      return `its certificate is not trusted (${String(socket.authorizationError)}). ${remedy}`;
  }
}

/** The header has seconds or a date, which is by the BMC's clock. Source: RFC 9110, 10.2.3. */
function readRetryAfter({ headers }: IncomingMessage): number | null {
  const { "retry-after": text = "", date } = headers;
  if (/^\d+$/.test(text)) return Number(text) * 1_000;
  const pauseMs = Date.parse(text) - (date === undefined ? Date.now() : Date.parse(date));
  return pauseMs >= 0 ? pauseMs : null;
}

async function readAnswer(response: IncomingMessage): Promise<Answer> {
  const { location = null, "x-auth-token": token } = response.headers;
  const status = response.statusCode ?? 0;
  const retryAfterMs = readRetryAfter(response);
  const head = { status, location, retryAfterMs, token: typeof token === "string" ? token : null };
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > BODY_BYTES_MAX) throw new Error(`more than ${BODY_BYTES_MAX} bytes`);
      chunks.push(chunk);
    }
  } catch (error) {
    // An iDRAC 8 breaks off its answer to an expired token
    if (status === UNAUTHORIZED) return { ...head, json: undefined };
    throw new RedfishError("lost", `no valid answer: ${reasonOf(error)}`);
  }
  try {
    return { ...head, json: JSON.parse(new TextDecoder().decode(Buffer.concat(chunks))) };
  } catch {
    return { ...head, json: undefined };
  }
}
