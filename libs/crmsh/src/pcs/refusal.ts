/** The reason why a pcs command is refused. The entry points return it as data. */
import { type Result, err, ok } from "@quorate/core";

export type RefusalKind = "usage" | "invalid" | "notFound" | "exists" | "unsafe";

export class Refusal extends Error {
  readonly kind: RefusalKind;
  /** The exit code of pcs for this failure. */
  readonly exit: number;

  constructor(kind: RefusalKind, message: string, exit = 1) {
    super(message);
    this.kind = kind;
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
