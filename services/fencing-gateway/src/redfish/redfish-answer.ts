/** The answers of a Redfish service, and the errors of the driver. Source: DMTF DSP0266. */

export interface Answer {
  readonly status: number;
  /** The header `Location`. */
  readonly location: string | null;
  /** The header `X-Auth-Token`. */
  readonly token: string | null;
  /** The header `Retry-After`. */
  readonly retryAfterMs: number | null;
  /** The parsed body; undefined if it is empty or not JSON. */
  readonly json: unknown;
}

/**
 * - `unreachable`: no request was sent.
 * - `lost`: a request may have arrived, but no usable answer did.
 * - `refused`: the service answered with an error, or lacks something that the driver needs.
 */
export class RedfishError extends Error {
  readonly kind: "unreachable" | "lost" | "refused";

  constructor(kind: RedfishError["kind"], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The service is busy, and has said when to try again. */
export class ServiceBusy extends RedfishError {
  readonly retryAfterMs: number;

  constructor(answer: Answer, retryAfterMs: number) {
    super("lost", `the service is busy (${describeAnswer(answer)})`);
    this.retryAfterMs = retryAfterMs;
  }
}

export const UNAUTHORIZED = 401;

export function isSuccess({ status }: Answer): boolean {
  return status >= 200 && status < 300;
}

/** Returns a nested property of a JSON value, or undefined. */
export function valueAt(json: unknown, ...keys: readonly string[]): unknown {
  let value = json;
  for (const key of keys) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Readonly<Record<string, unknown>>)[key];
  }
  return value;
}

export function textAt(json: unknown, ...keys: readonly string[]): string | null {
  const value = valueAt(json, ...keys);
  return typeof value === "string" ? value : null;
}

export function listAt(json: unknown, ...keys: readonly string[]): readonly unknown[] | null {
  const value = valueAt(json, ...keys);
  return Array.isArray(value) ? value : null;
}

/** Returns the status code with the messages of an error or a task. An iLO sends only their ids. */
export function describeAnswer({ status, json }: Answer): string {
  const messages = listAt(json, "error", "@Message.ExtendedInfo") ?? listAt(json, "Messages") ?? [];
  const words = messages.flatMap((message) => [
    textAt(message, "MessageId") ?? textAt(message, "MessageID"),
    textAt(message, "Message") ?? textAt(message, "MessageArgs", "0"),
  ]);
  const text = words.filter((word) => word !== null).join(" ") || textAt(json, "error", "message");
  return text === null ? `HTTP ${status}` : `HTTP ${status}: ${text}`;
}
