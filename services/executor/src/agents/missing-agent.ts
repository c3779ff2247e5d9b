/**
 * Recognises a run that tells nothing of the resource, because the agent or a part of it was not
 * there.
 */
import { OCF_EXIT } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime";

/**
 * `agent`: it, or its interpreter, could not be run. `part`: it ran, and lacked a file or a
 * program.
 */
export type Missing = "agent" | "part";

const CANNOT_RUN = /\b(?:ENOENT|ENOTDIR|EACCES|ENOEXEC|ETXTBSY|ESTALE|ELIBACC|ELIBBAD)\b/;
/**
 * What a shell ends with when a program cannot be run (126) or found (127); no code of OCF or LSB.
 */
const NO_PROGRAM: ReadonlySet<number> = new Set([126, 127]);
/** How dash, the loader, Perl and Python name a file of the agent that they do not find. */
const NO_FILE =
  /: cannot open \S+: No such file|error while loading shared libraries|Can't locate \S+ |can't open (?:file|perl script) |ModuleNotFoundError/i;
/**
 * The file may be there again before the rest of its package is: exit codes of an agent that found
 * no library.
 */
const DEFINITE: ReadonlySet<number> = new Set([
  OCF_EXIT.ok,
  OCF_EXIT.notRunning,
  OCF_EXIT.promoted,
]);

export function whatIsMissing({ spawnError, code, stderr }: RunResult): Missing | null {
  if (spawnError !== null) return CANNOT_RUN.test(spawnError) ? "agent" : null;
  if (code === null || DEFINITE.has(code)) return null;
  const lacks = code === OCF_EXIT.notInstalled || NO_PROGRAM.has(code) || NO_FILE.test(stderr);
  return lacks ? "part" : null;
}
