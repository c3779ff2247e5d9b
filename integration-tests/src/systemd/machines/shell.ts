/** Runs commands in a root shell on a machine. */
import { spawn } from "node:child_process";

const ENVIRONMENT = [
  "HOME=/root",
  "TERM=dumb",
  "LANG=C.UTF-8",
  "DEBIAN_FRONTEND=noninteractive",
  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
];
const ALL_NAMESPACES = ["-m", "-p", "-u", "-i", "-n", "-C"];

export interface Result {
  /** The exit code as a shell reports it, or 124 if the command timed out. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a shell command in the machine whose init process is `pid`. */
export function runInside(pid: number, command: string, limitMs: number): Promise<Result> {
  const limit = ["timeout", "--kill-after=5", String(Math.ceil(limitMs / 1000))];
  const shell = ["env", "-i", "-C", "/root", ...ENVIRONMENT, ...limit, "bash", "-c", command];
  const child = spawn("nsenter", ["-t", String(pid), ...ALL_NAMESPACES, "--", ...shell], {
    stdio: ["ignore", "pipe", "pipe"],
    detached: true, // Like a login shell, the command gets its own process session and CPU share
  });
  const output = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].setEncoding("utf8").on("data", (text: string) => (output[stream] += text));
  }
  return new Promise((resolve) => {
    child.once("error", ({ message }) => resolve({ code: 127, stdout: "", stderr: message }));
    // Do not wait for `close`: background processes may keep the pipes open. The exit can be
    // reported before the pipes are polled, so the event loop needs one more whole turn
    child.once("exit", (code) =>
      setImmediate(() => setImmediate(() => resolve({ code: code ?? 137, ...output }))),
    );
  });
}
