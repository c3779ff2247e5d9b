/**
 * Runs programs as root or as the database's account. That account is untrusted, so root follows
 * none of its paths: see deploy/ocf/README.md, "What the agents trust".
 */
import { QuorateError } from "@quorate/core";
import { type RunResult, runProcess } from "@quorate/runtime";

export interface ProgramOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
  /** Default: a minute. */
  readonly timeoutMs?: number;
  readonly onStderr?: (chunk: string) => void;
}

export interface Account {
  readonly name: string;
  /** Resolves whatever the exit code is. */
  run(words: readonly string[], options?: ProgramOptions): Promise<RunResult>;
  /** Resolves with the output, or rejects with the program's complaint. */
  must(words: readonly string[], options?: ProgramOptions): Promise<string>;
}

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const TIMEOUT_MS = 60_000;
const OUTPUT_LENGTH_MAX = 2 ** 20;
const COMPLAINT_LENGTH_MAX = 400;

/** An abort of `signal` kills the running programs. */
export function rootAccount(signal: AbortSignal): Account {
  return accountWith("root", { prefix: [], home: "/root", signal });
}

/** Resolves with null if the user does not exist. */
export async function findAccount(name: string, signal: AbortSignal): Promise<Account | null> {
  const { code, stdout } = await rootAccount(signal).run(["getent", "passwd", name]);
  if (code !== 0) return null;
  const [, , user = "", group = "", , home = "/"] = stdout.trim().split(":");
  const prefix = ["setpriv", "--reuid", user, "--regid", group, "--init-groups"];
  return accountWith(name, { prefix: [...prefix, "--pdeathsig", "KILL"], home, signal });
}

function accountWith(
  name: string,
  { prefix, home, signal }: { prefix: readonly string[]; home: string; signal: AbortSignal },
): Account {
  const run: Account["run"] = async (words, { env, timeoutMs = TIMEOUT_MS, ...rest } = {}) => {
    const [command = "", ...args] = [...prefix, ...words];
    const result = await runProcess({
      ...rest,
      command,
      args,
      env: { PATH, HOME: home, LC_ALL: "C", ...env },
      cwd: "/",
      timeoutMs,
      outputLimit: OUTPUT_LENGTH_MAX,
      signal,
    }).result;
    signal.throwIfAborted();
    return result;
  };
  return {
    name,
    run,
    async must(words, options) {
      const result = await run(words, options);
      if (result.code === 0) return result.stdout;
      const program = words[0]!.split("/").at(-1)!;
      throw new QuorateError("QUORATE_SPAWN_FAILED", complaintOf(program, result));
    },
  };
}

export function complaintOf(program: string, { timedOut, spawnError, stderr }: RunResult): string {
  if (timedOut) return `${program} timed out`;
  const lines = (spawnError ?? stderr).split(/[\r\n]+/).filter((line) => line.trim() !== "");
  const error = lines.find((line) => /\berror\b|FATAL/i.test(line)) ?? lines.at(-1) ?? "";
  const text = error.replaceAll(/\p{C}/gu, " ").slice(0, COMPLAINT_LENGTH_MAX);
  return text.startsWith(`${program}:`) ? text : `${program} failed: ${text}`;
}
