/**
 * Runs notification programs with limited concurrency. Each program gets its own process group,
 * which is killed at the timeout. A program inherits neither the notifier's environment nor its
 * open files.
 */
import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { isAbsolute } from "node:path";
import { reasonOf } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import { type Logger, type ProcessStarter, createProcessStarter } from "@quorate/runtime";
import { hideSecrets } from "./hide-secrets.ts";
import type { SystemUser } from "./system-user.ts";

export interface ProgramCall {
  /** An absolute path. */
  readonly command: string;
  readonly args: readonly string[];
  /** The complete environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly stdin?: string;
  readonly timeoutMs: number;
  /** The user to run as, or null for the notifier's own user. */
  readonly user: SystemUser | null;
  /** Values to redact from the logged output. */
  readonly secrets: readonly string[];
}

/**
 * Maximum number of concurrent programs. Each recipient runs only one program at a time, so a few
 * hung programs do not block other recipients.
 */
const AT_ONCE_MAX = 16;
const OUTPUT_LENGTH_MAX = 2_000;
/**
 * Maximum size of a program's stdin. The data reaches the wrapping shell in an environment
 * variable, which the kernel limits to MAX_ARG_STRLEN.
 */
const STDIN_BYTES_MAX = 131_000;
const SET_USER = "/usr/bin/setpriv";
/** The process starter does not support stdin, so a shell pipes the input to the program. */
const WITH_INPUT = 'input=$QUORATE_INPUT; unset QUORATE_INPUT; printf "%s" "$input" | "$0" "$@"';

export class ProgramRunner {
  readonly #log: Logger;
  readonly #waiting: (() => void)[] = [];
  #starter: ProcessStarter | null = null;
  #running = 0;

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Runs a program. Exit code 0 means that the event was delivered. */
  async run(call: ProgramCall): Promise<DeliveryOutcome> {
    const problem = await validationError(call);
    if (problem !== null) return { kind: "misconfigured", reason: problem };
    if (this.#running >= AT_ONCE_MAX) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else this.#running += 1;
    try {
      return await this.#runNow(call);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next(); // pass this run's concurrency slot to the next waiting caller
    }
  }

  close(): void {
    this.#starter?.close();
  }

  async #runNow(call: ProgramCall): Promise<DeliveryOutcome> {
    const { timeoutMs, secrets } = call;
    this.#starter ??= createProcessStarter(this.#log);
    const limits = { timeoutMs, outputLimit: OUTPUT_LENGTH_MAX };
    const { result } = this.#starter.run({ ...commandLineOf(call), ...limits });
    const { code, signal, timedOut, stdout, stderr, spawnError, elapsedMs } = await result;
    const output = hideSecrets([stdout, stderr].join("\n").trim(), secrets);
    const fields = { program: call.command, code, signal, tookMs: Math.round(elapsedMs) };
    this.#log.debug({ ...fields, output }, "ran a notification program");
    if (code === 0 && !timedOut) return { kind: "delivered" };
    if (spawnError !== null) return { kind: "failed", reason: spawnError };
    if (timedOut) return { kind: "failed", reason: `the program timed out after ${timeoutMs} ms` };
    const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
    const who = call.user === null ? "" : ` (run as user ${call.user.name})`;
    return { kind: "failed", reason: `${call.command} ${how}${who}` };
  }
}

/** Returns the reason why the program cannot be run on this node, or null if it can. */
async function validationError({ command, stdin = "" }: ProgramCall): Promise<string | null> {
  if (!isAbsolute(command)) return `${command} is not an absolute path`;
  if (Buffer.byteLength(stdin) > STDIN_BYTES_MAX)
    return "the event is too large to pass to a program";
  try {
    if (!(await stat(command)).isFile()) return `${command} is not a regular file`;
    await access(command, constants.X_OK);
    return null;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return `${command} does not exist on this node`;
    return code === "EACCES" ? `${command} is not executable` : reasonOf(error);
  }
}

interface CommandLine {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Record<string, string>;
}

function commandLineOf({ command, args, env, stdin, user }: ProgramCall): CommandLine {
  const own = [command, ...args];
  const [shell, ...rest] = stdin === undefined ? own : ["/bin/sh", "-c", WITH_INPUT, ...own];
  const all = { ...env, ...(stdin === undefined ? {} : { QUORATE_INPUT: stdin }) };
  if (user === null) return { command: shell!, args: rest, env: all };
  const identity = [`--reuid=${user.uid}`, `--regid=${user.gid}`, "--init-groups"];
  return { command: SET_USER, args: [...identity, "--", shell!, ...rest], env: all };
}
