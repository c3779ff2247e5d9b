/** Runs one cluster in a process with private namespaces, so that several can exist at once. */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { basename, join } from "node:path";
import { currentGroupOfRun } from "../../systemd/machines/control-group.ts";
import { PRIVATE_NAMESPACES } from "../../testbed/private-namespaces.ts";
import type { ClusterOptions, Trials } from "./trials.ts";

const PROGRAM = join(import.meta.dirname, "cluster-main.ts");

export interface Call {
  readonly method: keyof Trials;
  readonly argument: unknown;
}
export type Reply = { readonly result?: unknown; readonly error?: string };

/** Takes one call at a time. */
export interface ClusterProcess extends Trials {
  close(): Promise<void>;
}

/** `env` names the machines' images. `runDir` is cleaned up by the caller. */
export function startClusterProcess(
  options: ClusterOptions,
  { runDir, env }: { runDir: string; env: NodeJS.ProcessEnv },
): ClusterProcess {
  const dir = mkdtempSync(join(runDir, "cluster-"));
  const group = join(currentGroupOfRun(), basename(dir));
  mkdirSync(group);
  const [command, ...namespaces] = PRIVATE_NAMESPACES;
  const node = [process.execPath, ...process.execArgv, PROGRAM, JSON.stringify(options)];
  const child = spawn(command, [...namespaces, ...node], {
    stdio: ["ignore", process.stderr, "inherit", "ipc"],
    env: { ...env, QUORATE_TEST_DIR: dir, QUORATE_CONTROL_GROUP: group },
  });
  const ended = new Promise<Reply>((resolve) => {
    child.once("exit", () => resolve({ error: "the cluster's process has exited" }));
    child.on("error", ({ message }) => resolve({ error: message }));
  });
  const call = async <T>(method: keyof Trials, argument: unknown): Promise<T> => {
    const replied = new Promise<Reply>((resolve) => child.once("message", resolve));
    child.send({ method, argument } satisfies Call);
    const { result, error } = await Promise.race([replied, ended]);
    if (error !== undefined) throw new Error(error);
    return result as T;
  };
  return {
    prepare: (row) => call("prepare", row),
    measure: (trial) => call("measure", trial),
    survivesPause: (pauseMs) => call("survivesPause", pauseMs),
    async close() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}
