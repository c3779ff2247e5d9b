/** The reason why a change is refused. The entry points return it as data. */
import { type CibError, similarName } from "@quorate/cib";
import {
  type Issue,
  QuorateError,
  type QuorateErrorCode,
  type Result,
  err,
  ok,
} from "@quorate/core";
import { failedAs } from "./failure-details.ts";

export type RefusalKind = "usage" | "beyondNode" | "invalid" | "notFound" | "exists" | "unsafe";

const CODES: Readonly<Record<RefusalKind, QuorateErrorCode>> = {
  usage: "QUORATE_USAGE",
  beyondNode: "QUORATE_USAGE",
  invalid: "QUORATE_CIB_INVALID",
  notFound: "QUORATE_NOT_FOUND",
  exists: "QUORATE_EXISTS",
  unsafe: "QUORATE_UNSAFE",
};

/** Begins the refusal of a request that the command can still plan by itself. */
export const BEYOND_THIS_NODE = "this node does not plan";

export class Refusal extends QuorateError {
  /** The exit code of pcs for this failure. */
  readonly exit: number;

  constructor(kind: RefusalKind, message: string, exit = 1) {
    super(CODES[kind], message, failedAs(kind === "beyondNode" ? "beyond-node" : "refused"));
    this.exit = exit;
  }
}

/** A name is unknown. The hint may reveal other names, which not every user may read. */
export class UnknownName extends Refusal {
  readonly withoutHint: string;

  constructor(message: string, hint: string) {
    super("notFound", message + hint);
    this.withoutHint = message;
  }
}

/** Statements cannot be applied. Each issue has its position in the user's text. */
export class StatementsRefused extends QuorateError {
  readonly issues: readonly Issue[];

  constructor({ code, issues }: CibError) {
    super(code, issues.map(({ message }) => message).join("\n"));
    this.issues = issues;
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

/** Returns the element with this id. A refusal suggests a similar id, or else gives the advice. */
export function oneWithId<Element extends { readonly id: string }>(
  all: readonly Element[],
  id: string,
  { what, advice = "" }: { readonly what: string; readonly advice?: string },
): Element {
  const ids = all.map((one) => one.id);
  const hint = (): string => suggestion(id, ids) || (advice && `; ${advice}`);
  const found = all[ids.indexOf(id)];
  if (found === undefined) throw new UnknownName(`there is no ${what} ${id}`, hint());
  return found;
}
