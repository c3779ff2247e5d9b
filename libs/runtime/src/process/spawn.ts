/**
 * Child processes: resource agents and fence agents. Each runs in its own session and process
 * group, so that one signal reaches all that it started. See supervise-process.ts for what becomes
 * of it, and process-starter.ts for who starts many.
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

/**
 * Starts a command at once. Arguments and environment are given as they are; no shell is involved.
 */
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
  child.on("error", () => {}); // a failed kill or stdin; the exit tells the rest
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
