/**
 * gRPC statuses and QuorateErrors, both ways. The code travels in the trailers, so that both ends
 * see the same error.
 */
import { Metadata, type ServiceError, type StatusObject, status } from "@grpc/grpc-js";
import { QUORATE_ERRORS, QuorateError, type QuorateErrorCode, isQuorateError } from "@quorate/core";

const CODE_KEY = "quorate-code";
const DETAILS_KEY = "quorate-details-bin";
/** A status that is longer, as sent, ends the connection: HTTP/2 takes headers of 64 KiB. */
const TEXT_BYTES_MAX = 48_000;

/** What a call that ended without a code of ours means. */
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
 * The status to end a call with. Anything but a QuorateError becomes INTERNAL without its text:
 * that belongs in our log.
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

/** gRPC sends what is not printable ASCII as three characters a byte. */
function fitting(text: string): string {
  const bytes = Buffer.from(text);
  let sent = 0;
  const end = bytes.findIndex((byte) => {
    sent += byte >= 0x20 && byte <= 0x7e && byte !== 0x25 ? 1 : 3;
    return sent > TEXT_BYTES_MAX;
  });
  return end < 0
    ? text
    : `${bytes.toString("utf8", 0, end).replace(/\uFFFD$/, "")} … (cut: it has ${bytes.length} bytes)`;
}

/**
 * What a failed call means to the caller. `name`: of the call, for people. Without a code of ours
 * QUORATE_TIMEOUT and QUORATE_DISCONNECTED leave the outcome unknown; QUORATE_WIRE_INVALID means
 * that the peer failed in a way its contract does not have.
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

/**
 * gRPC adds to a time-out where the time went, and to a lost connection several frames of its own.
 */
function reasonOf({ code, details }: ServiceError): string {
  const seconds = /^Deadline exceeded after ([\d.]+)s/.exec(details)?.[1];
  if (code === status.DEADLINE_EXCEEDED)
    return `no answer${seconds === undefined ? " in time" : ` within ${Number(Number(seconds).toFixed(1))} s`}`;
  const [, connecting] = /Last error: (?:Error: )?(.*?)\.? Resolution note:/s.exec(details) ?? [];
  if (connecting !== undefined) return `no connection: ${connecting}`;
  return `${status[code] ?? code}: ${details}`;
}

/** The connection ended in the middle of the call; grpc-js calls that an internal error. */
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
    return {}; // details are only for people
  }
}
