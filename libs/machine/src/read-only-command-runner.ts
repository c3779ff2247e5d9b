/**
 * Runs read-only commands to inspect this machine, a few at a time and each with a timeout. No
 * further work starts after the overall deadline.
 */
import { type ProblemFacts, TIMED_OUT } from "@quorate/health";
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
   * Calls `inspect` on each item, with limited concurrency. The result is null for items that were
   * not started before the deadline.
   */
  readonly each: <T, R>(
    items: readonly T[],
    inspect: (item: T) => Promise<R>,
  ) => Promise<(R | null)[]>;
  readonly isLate: () => boolean;
  readonly note: (check: ProblemFacts["check"], text: string) => void;
  readonly problems: readonly ProblemFacts[];
}

export interface Call {
  readonly env?: Record<string, string>;
  readonly timeoutMs?: number;
  readonly outputLimit?: number;
}

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const TIMEOUT_MS = 5_000;
const OUTPUT_MAX = 65_536;
const AT_ONCE = 4;

export function createInspector(run: Run, allMs: number): Inspector {
  const untilMs = performance.now() + allMs;
  const problems: ProblemFacts[] = [];
  const isLate = (): boolean => performance.now() > untilMs;
  return {
    problems,
    isLate,
    note: (check, text) => void problems.push({ check, text }),
    call: (command, args, { env = { PATH, LC_ALL: "C" }, ...more } = {}) => {
      const limits = { timeoutMs: TIMEOUT_MS, outputLimit: OUTPUT_MAX, ...more };
      return run({ command, args, env, cwd: "/", ...limits }).result;
    },
    async each(items, inspect) {
      const results = items.map((): Awaited<ReturnType<typeof inspect>> | null => null);
      const queue = [...items.entries()];
      const worker = async (): Promise<void> => {
        for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
          if (!isLate()) results[next[0]] = await inspect(next[1]);
        }
      };
      await Promise.all(Array.from({ length: AT_ONCE }, worker));
      return results;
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
