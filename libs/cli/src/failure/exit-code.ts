/**
 * The exit codes of all commands. Where Pacemaker defines a code for the same condition, the number
 * is the same (Pacemaker's manual, "Exit codes").
 */
import { QUORATE_ERRORS, type QuorateErrorCode } from "@quorate/core";

export const EXIT = {
  ok: 0,
  error: 1,
  usage: 64,
  badData: 65,
  noInput: 66,
  unavailable: 69,
  cannotCreate: 73,
  configuration: 78,
  disconnected: 102,
  old: 103,
  notFound: 105,
  noQuorum: 106,
  unsafe: 107,
  exists: 108,
  multiple: 109,
  indeterminate: 112,
  timeout: 124,
  /** The shell convention for a process terminated by Ctrl-C (128 + SIGINT). */
  interrupted: 130,
} as const;

export function exitOfCode(code: QuorateErrorCode): number {
  return QUORATE_ERRORS[code].exit;
}

/**
 * Maps the error codes that only the CLI produces to their exit codes. Both kinds of code are
 * stable and documented in docs/reference/errors.md.
 */
export const COMMAND_CODES = {
  QUORATE_FAILED: 1,
  QUORATE_DATA_INVALID: 65,
  QUORATE_NO_INPUT: 66,
  QUORATE_UNAVAILABLE: 69,
  QUORATE_CANNOT_WRITE: 73,
  QUORATE_AMBIGUOUS: 109,
  QUORATE_OUTCOME_UNKNOWN: 112,
} as const;

export type CommandErrorCode = QuorateErrorCode | keyof typeof COMMAND_CODES;

const CODE_OF_EXIT: ReadonlyMap<number, CommandErrorCode> = new Map<number, CommandErrorCode>([
  ...Object.entries(COMMAND_CODES).map(([code, exit]) => [exit, code as CommandErrorCode] as const),
  [EXIT.usage, "QUORATE_USAGE"],
  [EXIT.configuration, "QUORATE_CONFIG_INVALID"],
  [EXIT.disconnected, "QUORATE_DISCONNECTED"],
  [EXIT.old, "QUORATE_CIB_STALE"],
  [EXIT.notFound, "QUORATE_NOT_FOUND"],
  [EXIT.noQuorum, "QUORATE_NO_QUORUM"],
  [EXIT.unsafe, "QUORATE_UNSAFE"],
  [EXIT.exists, "QUORATE_EXISTS"],
  [EXIT.timeout, "QUORATE_TIMEOUT"],
]);

export function codeOfExit(exit: number): CommandErrorCode {
  return CODE_OF_EXIT.get(exit) ?? "QUORATE_FAILED";
}

/**
 * A client-side failure of a command. The message should say what to do. Pass `errorCode` if the
 * exit code is not specific enough.
 */
export class CommandFailure extends Error {
  override readonly name = "CommandFailure";
  readonly exit: number;
  /**
   * The error code. The property must not be named `code`, because `isQuorateError` treats an error
   * with a `code` property as an error from a service.
   */
  readonly errorCode: CommandErrorCode;

  constructor(exit: number, message: string, errorCode?: CommandErrorCode) {
    super(message);
    this.exit = exit;
    this.errorCode = errorCode ?? codeOfExit(exit);
  }
}
