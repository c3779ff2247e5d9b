/**
 * Detects agent runs that failed because the agent or one of its dependencies is missing. Such a
 * failure gives no information about the resource's state.
 */
import { OCF_EXIT } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime";

/**
 * `agent`: the agent or its interpreter could not be run. `part`: the agent ran, but a file or
 * program that it needs is missing.
 */
export type Missing = "agent" | "part";

const CANNOT_RUN = /\b(?:ENOENT|ENOTDIR|EACCES|ENOEXEC|ETXTBSY|ESTALE|ELIBACC|ELIBBAD)\b/;
/**
 * Shell exit codes for a command that is not executable (126) or not found (127). Neither OCF nor
 * LSB uses them.
 */
const NO_PROGRAM: ReadonlySet<number> = new Set([126, 127]);
/** Error messages of dash, the dynamic loader, Perl and Python for a missing file. */
const NO_FILE =
  /: cannot open \S+: No such file|error while loading shared libraries|Can't locate \S+ |can't open (?:file|perl script) |ModuleNotFoundError/i;
/**
 * Exit codes that report a resource state. They are trusted even if stderr mentions a missing file.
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
