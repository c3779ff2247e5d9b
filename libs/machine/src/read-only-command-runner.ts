/**
 * Runs read-only commands to inspect this machine, a few at a time and each with a timeout. No
 * further work starts after the overall deadline.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Fact, TIMED_OUT } from "@quorate/health";
import { AGENT_PATH as PATH } from "@quorate/ocf";
import type { RunOptions, RunResult, RunningProcess } from "@quorate/runtime";

/**
 * A function that runs a process: `runProcess`, or `ProcessStarter.run` in a latency-sensitive
 * service.
 */
export type Run = (options: Omit<RunOptions, "stdin">) => RunningProcess;

export interface Inspector {
  /** Runs a command. Never rejects: failures are reported in the `RunResult`. */
  readonly call: (command: string, args: readonly string[], more?: Call) => Promise<RunResult>;
  /**
   * Calls `inspect` on each item, with limited concurrency. The results are joined as by `flatMap`.
   * An item that was not started before the deadline has none.
   */
  readonly each: <T, R>(items: Iterable<T>, inspect: (item: T) => Promise<R | R[]>) => Promise<R[]>;
  readonly isLate: () => boolean;
  readonly note: (check: string, text: string) => void;
  readonly problems: readonly Fact<"problems">[];
}

type Call = Partial<Pick<RunOptions, "env" | "timeoutMs" | "outputLimit">>;

const TIMEOUT_MS = 5_000;
const OUTPUT_MAX = 65_536;
const AT_ONCE = 4;

export function createInspector(run: Run, allMs: number): Inspector {
  const untilMs = performance.now() + allMs;
  const problems: Fact<"problems">[] = [];
  const isLate = (): boolean => performance.now() > untilMs;
  return {
    problems,
    isLate,
    note: (check, text) => void problems.push({ check, text }),
    call: (command, args, { env = { PATH, LC_ALL: "C" }, ...more } = {}) => {
      const limits = { timeoutMs: TIMEOUT_MS, outputLimit: OUTPUT_MAX, ...more };
      return run({ command, args, env, cwd: "/", ...limits }).result;
    },
    async each<T, R>(items: Iterable<T>, inspect: (item: T) => Promise<R | R[]>) {
      const results: (R | R[])[] = [];
      const queue = [...items].entries();
      const worker = async (): Promise<void> => {
        for (const [at, item] of queue) if (!isLate()) results[at] = await inspect(item);
      };
      await Promise.all(Array.from({ length: AT_ONCE }, worker));
      return results.flatMap((result) => result);
    },
  };
}

/** Explains why a command produced no usable result. */
export function failureOf({ code, signal, timedOut, spawnError, stderr }: RunResult): string {
  if (timedOut) return TIMED_OUT;
  if (spawnError !== null) return "it could not be started";
  const [line = ""] = stderr.trim().split("\n").slice(-1);
  return line.slice(0, 200) || `it exited with ${signal ?? `code ${code}`}`;
}

/** Returns the trimmed text of a small file, or null if it cannot be read. */
export async function fileText(...path: readonly string[]): Promise<string | null> {
  return (await readFile(join(...path), "utf8").catch(() => null))?.trim() ?? null;
}
