/**
 * Runs a cluster in a process with private namespaces, so that several can exist at once, and calls
 * its methods. Everything that the process has started ends with it.
 */
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { reasonOf } from "@quorate/core";
import { cleanUpAfter } from "../clean-up.ts";
import { makeGroupOfRun } from "../systemd/machines/control-group.ts";
import { PRIVATE_NAMESPACES } from "./private-namespaces.ts";

interface Call<Method> {
  readonly method: Method;
  readonly argument: unknown;
}
type Reply = { readonly result?: unknown; readonly error?: string };

type Methods<Api> = Record<keyof Api, (argument: never) => Promise<unknown>>;

export interface PrivateProcess<Api extends Methods<Api>> {
  /** Takes one call at a time. */
  readonly call: <Method extends keyof Api>(
    method: Method,
    argument?: Parameters<Api[Method]>[0],
  ) => Promise<Awaited<ReturnType<Api[Method]>>>;
  readonly close: () => Promise<void>;
}

/** Removes the private processes of `work` and their files, even if this process is killed. */
export async function withPrivateRun<T>(
  name: string,
  work: (run: { dir: string; hasControlGroup: boolean }) => Promise<T>,
): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), `quorate-${name}-`));
  const cleanUp = cleanUpAfter(dir);
  process.env["QUORATE_TEST_DIR"] = dir;
  try {
    return await work({ dir, hasControlGroup: makeGroupOfRun(basename(dir)) });
  } finally {
    await cleanUp();
  }
}

/** Runs Node.js with `words`, in a new directory and control group within those of the run. */
export function spawnPrivately(
  words: readonly string[],
  options: SpawnOptions,
): { child: ChildProcess; dir: string } {
  const { QUORATE_TEST_DIR: runDir, QUORATE_CONTROL_GROUP: runGroup } = process.env;
  if (runDir === undefined) throw new Error("a private process must start within withPrivateRun");
  const dir = mkdtempSync(join(runDir, "cluster-"));
  const group = runGroup && join(runGroup, basename(dir));
  if (group) mkdirSync(group);
  const env = {
    ...process.env,
    ...options.env,
    QUORATE_TEST_DIR: dir,
    QUORATE_CONTROL_GROUP: group,
  };
  const [command, ...namespaces] = PRIVATE_NAMESPACES;
  const args = [...namespaces, process.execPath, ...process.execArgv, ...words];
  return { child: spawn(command, args, { ...options, env }), dir };
}

/** `program` must call `serveCalls`, which receives `options`. */
export function startPrivateProcess<Api extends Methods<Api>>(
  program: string,
  options: object,
  env: NodeJS.ProcessEnv = {},
): PrivateProcess<Api> {
  const { child } = spawnPrivately([program, JSON.stringify(options)], {
    stdio: ["ignore", process.stderr, "inherit", "ipc"],
    env,
  });
  const ended = new Promise<Reply>((resolve) => {
    child.once("exit", () => resolve({ error: "the cluster's process has exited" }));
    child.on("error", ({ message }) => resolve({ error: message }));
  });
  const call = async <T>(method: keyof Api, argument: unknown): Promise<T> => {
    const replied = new Promise<Reply>((resolve) => child.once("message", resolve));
    child.send({ method, argument } satisfies Call<keyof Api>);
    const { result, error } = await Promise.race([replied, ended]);
    if (error !== undefined) throw new Error(error);
    return result as T;
  };
  return {
    call,
    async close() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}

/** Performs the parent's calls on the object that `start` returns. */
export function serveCalls<Method extends string>(
  start: (options: never) => Promise<Record<Method, (argument: never) => Promise<unknown>>>,
): void {
  const starting = start(JSON.parse(process.argv[2] ?? "") as never);
  starting.catch(() => undefined); // each call reports the error
  const perform = async ({ method, argument }: Call<Method>): Promise<Reply> => {
    try {
      return { result: await (await starting)[method](argument as never) };
    } catch (error) {
      return { error: reasonOf(error) };
    }
  };
  process.on("message", (call: Call<Method>) => {
    void perform(call).then((reply) => process.send?.(reply));
  });
  process.once("disconnect", () => process.exit(0));
}
