/**
 * Sends HTTP POST requests, through a proxy if the recipient's configuration or the environment
 * (`HTTPS_PROXY`, `HTTP_PROXY`, `NO_PROXY`) names one. Redirects are not followed.
 */
import { lookup } from "node:dns";
import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import { Agent as HttpsAgent, request as requestHttps } from "node:https";
import { type LookupFunction, isIP } from "node:net";
import { RefusedAddressError, guardedLookup, isLinkLocal } from "@quorate/runtime";
import type { Answer } from "./http-outcome.ts";
import { isExemptAddress } from "./no-proxy.ts";
import { recipientTrust } from "../network/trusted-authorities.ts";

// An import of node:http would also load the WebSocket client, which takes 2 MB
const { Agent: HttpAgent, request: requestHttp } = process.getBuiltinModule("node:http");

export interface HttpPoster {
  /** Rejects with the connection error or the signal's abort reason. */
  post(call: HttpCall): Promise<Answer>;
  close(): void;
}

export interface HttpCall {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly signal: AbortSignal;
}

export interface PosterOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Overrides the environment's proxy. "none" disables proxying. */
  readonly proxy?: string | undefined;
  readonly allowLinkLocal?: boolean | undefined;
  /**
   * Returns true for an IP address that must not be contacted. By default, link-local addresses are
   * refused unless `allowLinkLocal` is set.
   */
  readonly isRefused?: ((address: string) => boolean) | undefined;
}

/**
 * Maximum length of the excerpt quoted from an error response. Useful response bodies are short;
 * long bodies are usually HTML pages.
 */
const EXCERPT_LENGTH_MAX = 200;
const EXCERPT_TIMEOUT_MS = 1_000;

export function createHttpPoster(given: PosterOptions): HttpPoster {
  const { env, proxy, allowLinkLocal = false } = given;
  const isRefused = given.isRefused ?? ((address) => !allowLinkLocal && isLinkLocal(address));
  const named = proxy === "none" ? {} : { HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
  const noProxy = proxy === undefined ? env["no_proxy"] || env["NO_PROXY"] || "" : "";
  const [usual, direct] = [agentsFor(proxy === undefined ? env : named), agentsFor({})];
  const find = guardedLookup(lookup as LookupFunction, isRefused);
  return {
    async post({ url, headers, body, signal }) {
      refuseAddress(url, isRefused);
      const length = Buffer.byteLength(body);
      const sent = { ...headers, "content-length": length };
      const more = { method: "POST", headers: sent, signal, lookup: find };
      const target = new URL(url);
      const isSecure = target.protocol === "https:";
      const port = target.port || (isSecure ? "443" : "80");
      const agents = isExemptAddress(noProxy, { host: hostOf(target), port }) ? direct : usual;
      if (isSecure) agents.https.options.secureContext = recipientTrust();
      const send = (): ClientRequest =>
        isSecure
          ? requestHttps(url, { ...more, agent: agents.https })
          : requestHttp(url, { ...more, agent: agents.http });
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const attempt = (): void => {
          const request = send();
          request.on("response", resolve);
          request.on("error", (error) => {
            if (signal.aborted) reject(signal.reason);
            else if (request.reusedSocket && isClosed(error)) attempt();
            else reject(error);
          });
          request.end(body);
        };
        attempt();
      });
      const { statusCode = 0, headers: answered } = response;
      const retryAfter = answered["retry-after"] ?? null;
      const answer = { status: statusCode, retryAfter, date: answered.date };
      if (statusCode >= 300) return { ...answer, bodyExcerpt: await readExcerpt(response) };
      response.on("error", () => undefined); // the body of a successful response is ignored
      response.resume();
      return answer;
    },
    close() {
      for (const agent of [usual.http, usual.https, direct.http, direct.https]) agent.destroy();
    },
  };
}

function agentsFor(proxyEnv: PosterOptions["env"]): { http: Agent; https: HttpsAgent } {
  const options = { keepAlive: true, proxyEnv };
  return { http: new HttpAgent(options), https: new HttpsAgent(options) };
}

/**
 * True if the error means that the server closed the connection, which can happen just as a
 * keep-alive connection is reused. Each retry discards one closed connection from the pool, so a
 * retry eventually opens a new connection. Source: RFC 9112, 9.3.1.
 */
function isClosed({ code }: NodeJS.ErrnoException): boolean {
  return code === "ECONNRESET" || code === "EPIPE";
}

/**
 * Throws if the URL's host is a literal IP address that must not be contacted. Host names are
 * checked during the DNS lookup instead, which a literal address bypasses.
 */
function refuseAddress(url: string, isRefused: (address: string) => boolean): void {
  if (!URL.canParse(url)) return;
  const host = hostOf(new URL(url));
  if (isIP(host) !== 0 && isRefused(host))
    throw new RefusedAddressError(`the URL points to ${host}`);
}

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, "$1");
}

/**
 * Returns the start of the response body, waiting only briefly because the status is already known.
 * Returns "" for an HTML page.
 */
function readExcerpt(response: IncomingMessage): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    const end = (): void => {
      clearTimeout(timer);
      const isPage = text.trimStart().startsWith("<");
      resolve(
        isPage
          ? ""
          : text
              .replaceAll(/[\s\p{Cc}]+/gu, " ")
              .trim()
              .slice(0, EXCERPT_LENGTH_MAX),
      );
    };
    const timer = setTimeout(end, EXCERPT_TIMEOUT_MS);
    response.setEncoding("utf8");
    response.on("data", (part: string) => {
      if (text.length <= EXCERPT_LENGTH_MAX) text += part;
    });
    response.on("end", end);
    response.on("error", end);
    response.on("close", end);
  });
}
