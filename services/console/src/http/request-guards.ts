/** The checks that a request passes before a route sees it, and the headers of every response. */
import { QuorateError } from "@quorate/core";
import type { Context, MiddlewareHandler } from "hono";
import { HTTPException } from "hono/http-exception";
import type * as z from "zod/mini";

const BODY_BYTES_MAX = 65_536;

export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  "content-security-policy": [
    "default-src 'none'",
    ...["script", "style", "img", "connect"].map((kind) => `${kind}-src 'self'`),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; "),
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
};

export const securityHeaders: MiddlewareHandler = (c, next) => {
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) c.header(name, value);
  return next();
};

/**
 * Prevents cross-site request forgery. Another origin can send a custom header only after a CORS
 * preflight, which the console never grants. Unlike a comparison of Origin and Host, this needs no
 * cooperation from a proxy.
 */
export const refuseCrossSite: MiddlewareHandler = (c, next) => {
  const isOwnOrigin = ["same-origin", "none", undefined].includes(c.req.header("sec-fetch-site"));
  const isOwnScript = c.req.header("x-quorate-console") === "1";
  if (isOwnOrigin && (c.req.method === "GET" || isOwnScript)) return next();
  throw new QuorateError("QUORATE_FORBIDDEN", "the request does not come from the console's page");
};

/**
 * Reads the body into memory, and refuses it as soon as it exceeds the limit. Hono's `bodyLimit`
 * does not work here: for a body of unknown length it passes the Node.js adapter's request to the
 * constructor of the global `Request`, which rejects it.
 */
export const limitBody: MiddlewareHandler = async (c, next) => {
  const { url, method, headers, body, signal } = c.req.raw;
  if (body === null) return next();
  const isTooLong = Number(headers.get("content-length")) > BODY_BYTES_MAX;
  const bytes = isTooLong ? null : await readUpToLimit(body);
  if (bytes === null) {
    c.header("connection", "close");
    throw new HTTPException(413, { message: `a request may have at most ${BODY_BYTES_MAX} bytes` });
  }
  c.req.raw = new Request(url, { method, headers, body: bytes, signal });
  return next();
};

/** Returns null if the body exceeds the limit. */
async function readUpToLimit(
  body: ReadableStream<Uint8Array>,
): Promise<Buffer<ArrayBuffer> | null> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    // Cancelling the stream would close the connection before the refusal is sent.
    for await (const chunk of body.values({ preventCancel: true })) {
      length += chunk.byteLength;
      if (length > BODY_BYTES_MAX) return null;
      chunks.push(chunk);
    }
  } catch (cause) {
    throw new QuorateError("QUORATE_USAGE", "the request's body is incomplete", { cause });
  }
  return Buffer.concat(chunks);
}

/** @throws QuorateError QUORATE_USAGE */
export async function readBody<T>(c: Context, schema: z.ZodMiniType<T>): Promise<T> {
  const body: unknown = await c.req.json().catch(() => {
    throw new QuorateError("QUORATE_USAGE", "the request's body is not JSON");
  });
  return checked(body, schema);
}

/** The error names the fields but not their values, which may be secrets. */
export function checked<T>(value: unknown, schema: z.ZodMiniType<T>): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const problems = result.error.issues
    .slice(0, 5)
    .map(({ path, code }) => `${path.join(".") || "request"}: ${code.replaceAll("_", " ")}`);
  throw new QuorateError("QUORATE_USAGE", problems.join("; "));
}
