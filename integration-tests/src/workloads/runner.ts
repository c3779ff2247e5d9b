/** Runs a workload as one test: its steps in order, and then the verdict. */
import { test } from "vitest";
import { seconds } from "./schedule.ts";

export interface Run {
  /** Prints a line, prefixed with the elapsed time. */
  readonly say: (text: string) => void;
  /** Reports a violation. The run continues, and fails at its end. */
  readonly violate: (text: string) => void;
  /** Registers a cleanup. They run in reverse order, after the logs of a failure were saved. */
  readonly defer: (cleanUp: () => Promise<void> | void) => void;
}

export interface Workload<Step> {
  readonly name: string;
  /** The command that repeats this run. */
  readonly command: string;
  /** A workload without steps is skipped. */
  readonly steps: readonly Step[];
  start(run: Run): Promise<StartedWorkload<Step>>;
}

export interface StartedWorkload<Step> {
  /** Resolves with false if the cluster did not recover, so that no further step can run. */
  perform(step: Step, index: number): Promise<boolean>;
  /** Makes the last checks, and prints the measurements. */
  finish?(): Promise<void>;
}

const STEP_MS_MAX = 15 * 60_000;

/** Returns the number in the variable `QUORATE_<name>`. main.ts sets these from the options. */
export function setting(name: string, fallback: number): number {
  return Number(process.env[`QUORATE_${name}`] ?? fallback);
}

export function testWorkload<Step>(workload: Workload<Step>): void {
  const { name, command, steps } = workload;
  const timeout = setting("TEST_LIMIT_MS", (steps.length + 1) * STEP_MS_MAX);
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  test.runIf(steps.length > 0)(command, { timeout }, ({ onTestFinished, task }) => {
    onTestFinished(() => {
      if (task.result?.state === "pass") print(`${name}: nothing went wrong`);
    });
    return runWorkload(workload, print, onTestFinished);
  });
}

/** Rejects unless all steps ran without a violation. */
export async function runWorkload<Step>(
  workload: Workload<Step>,
  print: (line: string) => void,
  defer: Run["defer"],
): Promise<void> {
  const startedMs = performance.now();
  const violations: string[] = [];
  const say = (text: string): void =>
    print(`${seconds(performance.now() - startedMs).padStart(7)} ${text}`);
  const violate = (text: string): void => {
    violations.push(text);
    say(`WRONG: ${text}`);
  };
  say(`seconds since ${new Date().toISOString()}; to repeat: ${workload.command}`);
  const started = await workload.start({ say, violate, defer });
  for (const [index, step] of workload.steps.entries()) {
    if (await started.perform(step, index)) continue;
    violate(`the cluster did not recover from step ${index + 1} of ${workload.steps.length}`);
    break;
  }
  await started.finish?.();
  if (violations.length > 0) throw new Error(violations.join("\n"));
}
