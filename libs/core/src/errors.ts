/**
 * Every operational error has a code. The codes are a public contract (docs/reference/errors.md)
 * and never change meaning.
 */
export const QUORATE_ERRORS = {
  QUORATE_CONFIG_INVALID: { grpc: "INVALID_ARGUMENT", retryable: false, exit: 78 },
  QUORATE_USAGE: { grpc: "INVALID_ARGUMENT", retryable: false, exit: 64 },
  QUORATE_CIB_INVALID: { grpc: "INVALID_ARGUMENT", retryable: false, exit: 65 },
  QUORATE_CIB_STALE: { grpc: "FAILED_PRECONDITION", retryable: true, exit: 1 },
  QUORATE_NOT_FOUND: { grpc: "NOT_FOUND", retryable: false, exit: 105 },
  QUORATE_EXISTS: { grpc: "ALREADY_EXISTS", retryable: false, exit: 108 },
  QUORATE_NO_QUORUM: { grpc: "UNAVAILABLE", retryable: true, exit: 106 },
  /**
   * This code is no longer thrown. It is kept so that existing clients that refer to it still
   * compile.
   */
  QUORATE_NOT_DC: { grpc: "FAILED_PRECONDITION", retryable: true, exit: 114 },
  QUORATE_UNSAFE: { grpc: "FAILED_PRECONDITION", retryable: false, exit: 107 },
  QUORATE_FORBIDDEN: { grpc: "PERMISSION_DENIED", retryable: false, exit: 4 },
  QUORATE_OVERLOADED: { grpc: "RESOURCE_EXHAUSTED", retryable: true, exit: 1 },
  QUORATE_FENCING_FAILED: { grpc: "INTERNAL", retryable: false, exit: 1 },
  QUORATE_TIMEOUT: { grpc: "DEADLINE_EXCEEDED", retryable: true, exit: 124 },
  QUORATE_DISCONNECTED: { grpc: "UNAVAILABLE", retryable: true, exit: 102 },
  QUORATE_STORE_CORRUPT: { grpc: "DATA_LOSS", retryable: false, exit: 1 },
  QUORATE_STORE_FAILED: { grpc: "INTERNAL", retryable: false, exit: 74 },
  QUORATE_WIRE_INVALID: { grpc: "INVALID_ARGUMENT", retryable: false, exit: 65 },
  QUORATE_SPAWN_FAILED: { grpc: "INTERNAL", retryable: false, exit: 1 },
} as const;

export type QuorateErrorCode = keyof typeof QUORATE_ERRORS;

/**
 * The only error class that crosses a package boundary. Branch on `code`, never on `message`. Use
 * `isQuorateError` instead of `instanceof`, because a bundled program and the packages that it
 * loads each have their own copy of this class.
 */
export class QuorateError extends Error {
  override readonly name = "QuorateError";
  readonly code: QuorateErrorCode;
  readonly details: Readonly<Record<string, string | number>>;

  constructor(
    code: QuorateErrorCode,
    message: string,
    options: { details?: Record<string, string | number>; cause?: unknown } = {},
  ) {
    super(message, { cause: options.cause });
    this.code = code;
    this.details = options.details ?? {};
  }
}

/**
 * True if `error` is a QuorateError. Checks the `code` property, because `instanceof` fails across
 * bundles.
 */
export function isQuorateError(error: unknown): error is QuorateError {
  if (!(error instanceof Error) || !("code" in error) || typeof error.code !== "string")
    return false;
  return Object.hasOwn(QUORATE_ERRORS, error.code);
}

/** Returns the error's message for users and logs, or its name if the message is empty. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message || error.name : String(error);
}
