/** Runs a long-lived child process that is spoken to in lines, such as a program behind SSH. */
import { createInterface } from "node:readline";
import { startChild } from "./start-child.ts";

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
  kill(): void;
}

const ERROR_LENGTH_MAX = 2_000;

/** The child has its own session, so that Ctrl-C does not interrupt its work. */
export function startLineProcess(options: LineProcessOptions): LineProcess {
  const { command, args, env, onLine, onEnd } = options;
  const defined = Object.entries(env).filter(
    (variable): variable is [string, string] => variable[1] !== undefined,
  );
  const child = startChild({ command, args, env: Object.fromEntries(defined) });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(-ERROR_LENGTH_MAX);
  });
  const drained = [child.stdout, child.stderr].map(
    (stream) => new Promise((resolve) => stream.once("close", resolve)),
  );
  void Promise.all([child.exited, ...drained]).then(([{ code, signal, spawnError }]) => {
    const ending = `${command} ended with ${signal ?? `exit code ${code}`}`;
    onEnd(spawnError ?? (errors.trim() || ending));
  });
  createInterface({ input: child.stdout }).on("line", onLine);
  return {
    send: (line) => void child.stdin.write(`${line}\n`),
    close() {
      child.stdin.end();
      child.unref();
    },
    kill: () => child.kill(),
  };
}
