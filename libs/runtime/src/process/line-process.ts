/** Runs a long-lived child process that is spoken to in lines, such as a program behind SSH. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

export interface LineProcessOptions {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly onLine: (line: string) => void;
  /** Called once, with the end of the child's standard error or the reason it did not start. */
  readonly onEnd: (reason: string) => void;
}

export interface LineProcess {
  send(line: string): void;
  /** Closes the child's input, and no longer waits for the child. It is not killed. */
  close(): void;
}

const ERROR_LENGTH_MAX = 2_000;

/** The child has its own session, so that Ctrl-C does not interrupt its work. */
export function startLineProcess(options: LineProcessOptions): LineProcess {
  const { command, args, env, onLine, onEnd } = options;
  const child = spawn(command, [...args], { env, detached: true, stdio: "pipe" });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(-ERROR_LENGTH_MAX);
  });
  child.stdin.on("error", () => {}); // `close` reports the end
  child.on("error", ({ message }) => (errors = message));
  child.once("close", (code, signal) => {
    onEnd(errors.trim() || `${command} ended with ${signal ?? `exit code ${code}`}`);
  });
  createInterface({ input: child.stdout }).on("line", onLine);
  return {
    send: (line) => void child.stdin.write(`${line}\n`),
    close() {
      child.stdin.end();
      child.unref();
    },
  };
}
