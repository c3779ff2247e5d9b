/** The outcome of a validation that has found errors. */
import { type Issue, QuorateError } from "@quorate/core";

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

  /** Returns the message for gRPC, whose errors have no other fields. It ends with a verdict. */
  toText(): string {
    return `${this.message}\n${this.isForcible ? FORCE_ADVICE : NOT_VALID}`;
  }

  /** Returns null if the text is the message of another error. */
  static fromText(text: string): ChangeRefused | null {
    const lines = text.split("\n");
    const verdict = lines.pop();
    if (verdict !== FORCE_ADVICE && verdict !== NOT_VALID) return null;
    const issues = lines.map((line): Issue => ({ ...warningOf(line), severity: "error" }));
    return new ChangeRefused(issues, verdict === FORCE_ADVICE);
  }
}

export function warningOf(message: string): Issue {
  return { severity: "warning", path: "", place: null, message };
}
