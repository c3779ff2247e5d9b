/** The checks that a request passes before a route sees it, and the headers of every response. */
import { QuorateError } from "@quorate/core";
import type { Context, MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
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

export const limitBody: MiddlewareHandler = bodyLimit({
  maxSize: BODY_BYTES_MAX,
  onError(c) {
    c.header("connection", "close");
    throw new HTTPException(413, { message: `a request may have at most ${BODY_BYTES_MAX} bytes` });
  },
});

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
