/** Runs the programs that the steps of a takeover need on a node. */
import { dirname } from "node:path";
import { findShippedFiles, runProcess } from "@quorate/runtime";

export interface ProgramOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
  readonly timeoutMs?: number;
  /** If true, the output counts whatever the exit code. */
  readonly isAnyExit?: boolean;
}

const ENVIRONMENT = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
const TIMEOUT_MS = 120_000;
/** The size of the largest CIB. */
const OUTPUT_MAX = 64 * 1_048_576;
const ERROR_LINES = 5;

/**
 * Returns the program's standard output.
 * @throws Error if it fails. The message leaves out the arguments, which may be secret.
 */
export async function runProgram(
  command: string,
  args: readonly string[],
  { env = {}, isAnyExit = false, timeoutMs = TIMEOUT_MS, stdin = "" }: ProgramOptions = {},
): Promise<string> {
  const limits = { timeoutMs, outputLimit: OUTPUT_MAX };
  const ended = await runProcess({
    command,
    args,
    stdin,
    env: { ...ENVIRONMENT, ...env },
    cwd: "/",
    ...limits,
  }).result;
  if (ended.spawnError !== null) throw new Error(`${command} cannot be run: ${ended.spawnError}`);
  if (ended.timedOut) throw new Error(`${command} did not finish within ${timeoutMs / 1_000} s`);
  if (ended.code === 0 || isAnyExit) return ended.stdout;
  const said = ended.stderr.trim().split("\n").slice(-ERROR_LINES).join("; ");
  throw new Error(`${command} failed (${ended.signal ?? `exit code ${ended.code}`}): ${said}`);
}

/** Returns the directory of the Quorate installation or checkout that runs this command. */
export function installationDirectory(): string {
  const shipped = findShippedFiles([]);
  if (shipped === null) throw new Error("the installation of Quorate is incomplete: reinstall it");
  return dirname(dirname(shipped));
}
