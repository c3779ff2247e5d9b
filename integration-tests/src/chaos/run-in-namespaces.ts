/**
 * Runs a chaos test in private namespaces, so that no process or mount of the test's cluster
 * outlives the test.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { detachLoopDevices } from "../testbed/loop-devices.ts";
import { PRIVATE_NAMESPACES } from "../testbed/private-namespaces.ts";

export interface PrivateRun {
  /** The name to print in the final line. */
  readonly name: string;
  /** The module to run. The module gets `options` as JSON, and exits with 0 on success. */
  readonly program: string;
  readonly options: object;
  /** After this time the run counts as hung and is killed. */
  readonly limitMs: number;
  /** If true, logs and data are kept even after a successful run. */
  readonly isKept: boolean;
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** The exit code after an interrupt, as a shell reports it for SIGINT. */
const STOPPED = 130;

/** Returns the exit code of the run. */
export async function runChaosProgram(run: PrivateRun): Promise<number> {
  const { name, isKept } = run;
  const dir = mkdtempSync(join(tmpdir(), "quorate-chaos-"));
  const code = await spawnRun(run, dir);
  detachLoopDevices(dir);
  if (isKept) process.stdout.write(`Logs and data of all nodes: ${dir}\n`);
  else if (code === 0 || code === STOPPED) rmSync(dir, { recursive: true, force: true });
  if (code === 0) process.stdout.write(`${name}: nothing went wrong\n`);
  else if (code === STOPPED) process.stdout.write(`${name}: stopped\n`);
  else process.stdout.write(`${name}: FAILED; logs and data of all nodes are in\n${dir}\n`);
  return code;
}

async function spawnRun({ program, options, limitMs }: PrivateRun, dir: string): Promise<number> {
  const [command, ...words] = PRIVATE_NAMESPACES;
  const node = [process.execPath, ...process.execArgv, program, JSON.stringify(options)];
  const env = {
    ...process.env,
    QUORATE_TEST_KIND: "namespaces",
    QUORATE_TEST_DIR: dir,
    QUORATE_TEST_KEEP: "1",
  };
  // Start the program in a new process session, because the program may change its session's CPU
  // priority
  const child = spawn(command, [...words, ...node], { stdio: "inherit", env, detached: true });
  const kill = (): void => void child.kill("SIGKILL"); // also kills everything in its namespaces
  let stopped = false;
  const stop = (): void => {
    stopped = true;
    kill();
  };
  const limit = setTimeout(kill, limitMs);
  for (const signal of SIGNALS) process.on(signal, stop);
  const code = await new Promise<number>((done, fail) => {
    child.once("error", fail);
    child.once("exit", (exitCode, signal) =>
      done(exitCode ?? 128 + (signal === null ? 0 : constants.signals[signal])),
    );
  });
  clearTimeout(limit);
  for (const signal of SIGNALS) process.off(signal, stop);
  return stopped ? STOPPED : code;
}
