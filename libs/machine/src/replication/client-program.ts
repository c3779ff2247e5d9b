/**
 * The parts that the checks of all agents share. A reading never quotes a client's output, which
 * may hold a secret, and may differ at each call.
 */
import { access } from "node:fs/promises";
import type { CopyReading } from "@quorate/health";
import { AGENT_PATH } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime";

export type Parameters = Readonly<Record<string, string>>;

export const CLIENT_ENV: Parameters = { PATH: AGENT_PATH, LC_ALL: "C" };
export const NO_LINK = "it is not connected to the primary";

/** The exit code of a wrapper, such as `chroot`, that does not find its program. */
const NOT_FOUND = 127;

/** Returns the reading for a call that gave no usable answer. */
export function unanswered(program: string, result: RunResult): CopyReading {
  const { code, timedOut, spawnError } = result;
  if (code === NOT_FOUND || spawnError?.includes("ENOENT") === true)
    return { kind: "unchecked", cause: `${program} is not installed` };
  if (timedOut) return { kind: "failed", cause: `${program} timed out` };
  if (code === null) return { kind: "failed", cause: `${program} could not run` };
  const outcome = code === 0 ? "gave an unexpected answer" : `exited with ${code}`;
  return { kind: "failed", cause: `${program} ${outcome}` };
}

/**
 * Returns the command line that runs a program as a service's account. Only the user changes: `su`
 * and `runuser` would log a PAM session for every check.
 */
export function asUser(user: string, program: string, args: readonly string[]): [string, string[]] {
  return process.getuid?.() === 0
    ? ["chroot", [`--userspec=${user}`, "/", program, ...args]]
    : [program, [...args]];
}

/** Parses lines or words of the form `name:value`. */
export function fieldsOf(items: readonly string[]): Parameters {
  return Object.fromEntries(
    items.flatMap((item) => {
      const at = item.indexOf(":");
      return at < 0 ? [] : [[item.slice(0, at).trim(), item.slice(at + 1).trim()]];
    }),
  );
}

export function isNumber(text: string | undefined): text is string {
  return /^\d+$/.test(text ?? "");
}

/** Chooses between the defaults of two distributions. */
export function existingOr(path: string, other: string): Promise<string> {
  return access(path).then(
    () => path,
    () => other,
  );
}
