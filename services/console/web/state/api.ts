/** Requests to the console's server. URLs are relative, so that they keep a proxy's prefix. */
import type { Reads } from "../../src/model/responses.ts";
import { type Query, queryText } from "./route.ts";

export class ApiError extends Error {
  readonly code: string;
  /** The HTTP status, or 0 if there was no answer. */
  readonly status: number;

  constructor({ code, message }: { code: string; message: string }, status: number) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

/** Longer than the server's own timeouts, whose errors say more. */
const TIMEOUT_MS = 130_000;
const NO_ANSWER = { code: "QUORATE_DISCONNECTED", message: "the console does not answer" };

export function read<Name extends keyof Reads>(
  name: Name,
  query: Query = {},
): Promise<Reads[Name]> {
  return request(name + queryText(query), {});
}

export function post<T = unknown>(name: string, body: object): Promise<T> {
  const headers = { "content-type": "application/json", "x-quorate-console": "1" };
  return request(name, { method: "POST", headers, body: JSON.stringify(body) });
}

async function request<T>(path: string, init: RequestInit): Promise<T> {
  const fail = (): never => {
    throw new ApiError(NO_ANSWER, 0);
  };
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetch(`api/${path}`, { ...init, signal }).catch(fail);
  const body: unknown = await response.json().catch(fail);
  if (response.ok) return body as T;
  throw new ApiError({ ...NO_ANSWER, ...(body as object) }, response.status);
}
