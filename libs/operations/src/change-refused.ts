/** The outcome of a validation that has found errors. */
import { type Issue, QuorateError } from "@quorate/core";
import { changeFailureOf, failedAs } from "./failure-details.ts";

export const FORCE_ADVICE =
  "nothing was changed. Fix the errors, or use --force to apply the change anyway";
const NOT_VALID = "the change is not valid";

/** The message has one line for each error. */
export class ChangeRefused extends QuorateError {
  /** The errors and the warnings. */
  readonly issues: readonly Issue[];
  /** True if all errors are only likely mistakes, which the user may override. */
  readonly isForcible: boolean;

  constructor(issues: readonly Issue[], isForcible: boolean) {
    const errors = issues.filter(({ severity }) => severity === "error");
    super("QUORATE_CIB_INVALID", errors.map(({ message }) => message).join("\n"));
    this.issues = issues;
    this.isForcible = isForcible;
  }

  /** Returns the error for gRPC. Its message ends with a verdict. */
  toRemote(): QuorateError {
    const message = `${this.message}\n${this.isForcible ? FORCE_ADVICE : NOT_VALID}`;
    return new QuorateError(this.code, message, failedAs(this.isForcible ? "forcible" : "invalid"));
  }

  /** Returns null for any other error. */
  static fromRemote(error: QuorateError): ChangeRefused | null {
    const failure = changeFailureOf(error);
    if (failure !== "forcible" && failure !== "invalid") return null;
    const lines = error.message.split("\n").slice(0, -1);
    const issues = lines.map((line): Issue => ({ ...warningOf(line), severity: "error" }));
    return new ChangeRefused(issues, failure === "forcible");
  }
}

export function warningOf(message: string): Issue {
  return { severity: "warning", path: "", place: null, message };
}
