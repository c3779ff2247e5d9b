/**
 * Converts between gRPC statuses and QuorateErrors. The code is sent in the trailers, so that both
 * ends see the same error.
 */
import { Metadata, type ServiceError, type StatusObject, status } from "@grpc/grpc-js";
import { QUORATE_ERRORS, QuorateError, type QuorateErrorCode, isQuorateError } from "@quorate/core";

const CODE_KEY = "quorate-code";
const DETAILS_KEY = "quorate-details-bin";
/** Limit on the encoded status text. Headers over 64 KiB would close the HTTP/2 connection. */
const TEXT_BYTES_MAX = 48_000;

/** The error code for a status that carries no Quorate code. */
const CODE_OF_STATUS: Partial<Record<status, QuorateErrorCode>> = {
  [status.DEADLINE_EXCEEDED]: "QUORATE_TIMEOUT",
  [status.UNAVAILABLE]: "QUORATE_DISCONNECTED",
  [status.CANCELLED]: "QUORATE_DISCONNECTED",
  [status.ABORTED]: "QUORATE_DISCONNECTED",
  [status.RESOURCE_EXHAUSTED]: "QUORATE_OVERLOADED",
  [status.NOT_FOUND]: "QUORATE_NOT_FOUND",
  [status.ALREADY_EXISTS]: "QUORATE_EXISTS",
};

/**
 * Converts an error to a status. Anything but a QuorateError becomes INTERNAL, without its text.
 */
export function statusOf(error: unknown): Partial<StatusObject> {
  if (!isQuorateError(error)) return { code: status.INTERNAL, details: "internal error" };
  const metadata = new Metadata();
  metadata.set(CODE_KEY, error.code);
  metadata.set(DETAILS_KEY, Buffer.from(JSON.stringify(error.details)));
  return {
    code: status[QUORATE_ERRORS[error.code].grpc],
    details: fitting(error.message),
    metadata,
  };
}

/** Truncates the text to the limit. gRPC encodes each non-printable byte as three characters. */
function fitting(text: string): string {
  const bytes = Buffer.from(text);
  let sent = 0;
  const end = bytes.findIndex((byte) => {
    sent += byte >= 0x20 && byte <= 0x7e && byte !== 0x25 ? 1 : 3;
    return sent > TEXT_BYTES_MAX;
  });
  return end < 0
    ? text
    : `${bytes.toString("utf8", 0, end).replace(/\uFFFD$/, "")} … (truncated from ${bytes.length} bytes)`;
}

/**
 * Converts a failed call's error to a QuorateError. `name` labels the call in the message. If the
 * server sent no Quorate error code, the code is derived from the gRPC status: QUORATE_TIMEOUT and
 * QUORATE_DISCONNECTED mean that the outcome is unknown, and QUORATE_WIRE_INVALID means that the
 * server failed unexpectedly.
 */
export function quorateErrorOf(error: unknown, name: string): QuorateError {
  if (isQuorateError(error)) return error;
  if (!isServiceError(error))
    return new QuorateError("QUORATE_WIRE_INVALID", `${name}: ${String(error)}`, { cause: error });
  const [code] = error.metadata?.get(CODE_KEY) ?? [];
  if (typeof code === "string" && isCode(code))
    return new QuorateError(code, error.details, {
      details: detailsOf(error.metadata),
      cause: error,
    });
  const mapped = isCutOff(error)
    ? "QUORATE_DISCONNECTED"
    : (CODE_OF_STATUS[error.code] ?? "QUORATE_WIRE_INVALID");
  return new QuorateError(mapped, `${name}: ${reasonOf(error)}`, { cause: error });
}

/** Strips the diagnostic noise that gRPC adds to timeouts and connection errors. */
function reasonOf({ code, details }: ServiceError): string {
  const seconds = /^Deadline exceeded after ([\d.]+)s/.exec(details)?.[1];
  if (code === status.DEADLINE_EXCEEDED)
    return `no answer${seconds === undefined ? " in time" : ` within ${Number(Number(seconds).toFixed(1))} s`}`;
  const [, connecting] = /Last error: (?:Error: )?(.*?)\.? Resolution note:/s.exec(details) ?? [];
  // The failed attempt was that of another client, which shares the connection
  if (connecting === "null") return "no connection: waiting to reconnect";
  if (connecting !== undefined) return `no connection: ${connecting}`;
  return `${status[code] ?? code}: ${details}`;
}

/** True if the connection closed during the call, which grpc-js reports as INTERNAL. */
function isCutOff({ code, details }: ServiceError): boolean {
  return code === status.INTERNAL && details.startsWith("Received RST_STREAM");
}

function isServiceError(error: unknown): error is ServiceError {
  return (
    error instanceof Error &&
    "code" in error &&
    typeof error.code === "number" &&
    "details" in error
  );
}

function isCode(text: string): text is QuorateErrorCode {
  return Object.hasOwn(QUORATE_ERRORS, text);
}

function detailsOf(metadata: Metadata): Record<string, string | number> {
  const [raw] = metadata.get(DETAILS_KEY);
  try {
    const parsed: unknown = JSON.parse(String(raw));
    if (typeof parsed !== "object" || parsed === null) return {};
    return Object.fromEntries(
      Object.entries(parsed).filter(
        ([, value]) => typeof value === "string" || typeof value === "number",
      ),
    );
  } catch {
    return {}; // details are informational only
  }
}
