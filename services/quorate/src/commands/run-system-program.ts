import type { RunResult } from "@quorate/runtime";

/** Runs a program of the operating system, regardless of the user's PATH and locale. */
export async function runSystemProgram(
  command: string,
  args: readonly string[],
  timeoutMs: number,
): Promise<RunResult> {
  const { runProcess } = await import("@quorate/runtime");
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
  return runProcess({ command, args, env, timeoutMs }).result;
}
