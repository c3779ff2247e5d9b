/** Runs a setup command on the host, synchronously. */
import { spawnSync } from "node:child_process";

/** Long enough to install packages from a slow mirror onto a slow disk. */
const TIMEOUT_MS = 30 * 60_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const ERROR_LINES_MAX = 20;

/**
 * Returns the command's standard output.
 * @throws Error with the end of its output when it fails.
 */
export function mustRun(
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): string {
  const { status, error, stdout, stderr } = spawnSync(command, args, {
    env,
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
    timeout: TIMEOUT_MS,
  });
  if (status === 0) return stdout;
  const lines = `${stdout ?? ""}${stderr ?? ""}`.trim().split("\n").slice(-ERROR_LINES_MAX);
  throw new Error(`${command} ${args.join(" ")}: ${error?.message ?? lines.join("\n")}`);
}
