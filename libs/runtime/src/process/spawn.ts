/**
 * Runs child processes such as resource and fence agents. Each child gets its own session and
 * process group, so that one signal reaches all its descendants. See supervise-process.ts for
 * timeouts and output, and process-starter.ts for a cheaper way to spawn many processes.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { killGroup } from "./process-group.ts";
import {
  type Exit,
  type RunOptions,
  type RunningProcess,
  neverStarted,
  supervise,
} from "./supervise-process.ts";

/** Starts a command immediately. Arguments and environment are passed verbatim, without a shell. */
export function runProcess(options: RunOptions): RunningProcess {
  const startedAt = performance.now();
  let child: ChildProcessWithoutNullStreams;
  try {
    child = spawn(options.command, [...options.args], {
      env: options.env,
      detached: true,
      stdio: "pipe",
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    });
  } catch (error) {
    return neverStarted(error, startedAt);
  }
  const { pid } = child;
  if (pid === undefined) {
    const error = new Promise<Error>((resolve) => child.once("error", resolve));
    return {
      ...neverStarted(null, startedAt),
      result: error.then((cause) => neverStarted(cause, startedAt).result),
    };
  }
  child.on("error", () => {}); // such as a failed kill; the exit event reports the outcome
  child.stdin.on("error", () => {}); // an agent need not read its input
  child.stdin.end(options.stdin ?? "");
  const exited = new Promise<Exit>((resolve) =>
    child.once("exit", (code, signal) => resolve({ code, signal })),
  );
  const { stdout, stderr } = child;
  return supervise(
    {
      stdout,
      stderr,
      exited,
      started: Promise.resolve(pid),
      pid: () => pid,
      kill: () => killGroup(pid),
    },
    options,
    startedAt,
  );
}
