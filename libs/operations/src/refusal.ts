/** The reason why a change is refused. The entry points return it as data. */
import { similarName } from "@quorate/cib";
import { type QuorateErrorCode, type Result, err, ok } from "@quorate/core";

export type RefusalKind = "usage" | "invalid" | "notFound" | "exists" | "unsafe";

const CODES: Readonly<Record<RefusalKind, QuorateErrorCode>> = {
  usage: "QUORATE_USAGE",
  invalid: "QUORATE_CIB_INVALID",
  notFound: "QUORATE_NOT_FOUND",
  exists: "QUORATE_EXISTS",
  unsafe: "QUORATE_UNSAFE",
};

export class Refusal extends Error {
  readonly errorCode: QuorateErrorCode;
  /** The exit code of pcs for this failure. */
  readonly exit: number;

  constructor(kind: RefusalKind, message: string, exit = 1) {
    super(message);
    this.errorCode = CODES[kind];
    this.exit = exit;
  }
}

export function refuse(kind: RefusalKind, message: string): never {
  throw new Refusal(kind, message);
}

export function orRefusal<T>(work: () => T): Result<T, Refusal> {
  try {
    return ok(work());
  } catch (error) {
    if (error instanceof Refusal) return err(error);
    throw error;
  }
}

export function suggestion(given: string, names: Iterable<string>): string {
  const similar = similarName(given, names);
  return similar === null ? "" : `; did you mean ${similar}?`;
}
