/** Turns an error into a JSON response with a `code` and a `message`. */
import { type QuorateErrorCode, isQuorateError } from "@quorate/core";
import type { Logger } from "@quorate/runtime";
import type { Context } from "hono";
import { HTTPException } from "hono/http-exception";
import type { ContentfulStatusCode } from "hono/utils/http-status";

const STATUS: Partial<Record<QuorateErrorCode, ContentfulStatusCode>> = {
  QUORATE_USAGE: 400,
  QUORATE_CIB_INVALID: 400,
  QUORATE_FORBIDDEN: 403,
  QUORATE_NOT_FOUND: 404,
  QUORATE_CIB_STALE: 409,
  QUORATE_EXISTS: 409,
  QUORATE_UNSAFE: 409,
  QUORATE_OVERLOADED: 429,
  QUORATE_NO_QUORUM: 503,
  QUORATE_DISCONNECTED: 503,
  QUORATE_TIMEOUT: 504,
};

export function errorResponse(c: Context, error: Error, log: Logger): Response {
  const { message } = error;
  if (isQuorateError(error))
    return c.json({ code: error.code, message }, STATUS[error.code] ?? 502);
  if (error instanceof HTTPException) {
    const code = error.status === 401 ? "QUORATE_FORBIDDEN" : "QUORATE_USAGE";
    return c.json({ code, message }, error.status);
  }
  log.error({ error, path: c.req.path }, "a request failed");
  const advice = "internal error: see `journalctl -u quorate-console`";
  return c.json({ code: "QUORATE_FAILED", message: advice }, 500);
}
