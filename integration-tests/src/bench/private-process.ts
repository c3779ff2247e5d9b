/**
 * Runs a cluster in a process with private namespaces, so that several can exist at once, and calls
 * its methods. Everything that the process has started ends with it.
 */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { basename, join } from "node:path";
import { reasonOf } from "@quorate/core";
import { currentGroupOfRun } from "../systemd/machines/control-group.ts";
import { PRIVATE_NAMESPACES } from "../testbed/private-namespaces.ts";

interface Call<Method> {
  readonly method: Method;
  readonly argument: unknown;
}
type Reply = { readonly result?: unknown; readonly error?: string };

export interface ProcessContext {
  /** The caller cleans it up. */
  readonly runDir: string;
  /** Names the machines' images. */
  readonly env: NodeJS.ProcessEnv;
}

export interface PrivateProcess<Method> {
  /** Takes one call at a time. */
  readonly call: <T>(method: Method, argument: unknown) => Promise<T>;
  readonly close: () => Promise<void>;
}

/** `program` must call `serveCalls`, which receives `options`. */
export function startPrivateProcess<Method extends string>(
  program: string,
  options: object,
  { runDir, env }: ProcessContext,
): PrivateProcess<Method> {
  const dir = mkdtempSync(join(runDir, "cluster-"));
  const group = join(currentGroupOfRun(), basename(dir));
  mkdirSync(group);
  const [command, ...namespaces] = PRIVATE_NAMESPACES;
  const node = [process.execPath, ...process.execArgv, program, JSON.stringify(options)];
  const child = spawn(command, [...namespaces, ...node], {
    stdio: ["ignore", process.stderr, "inherit", "ipc"],
    env: { ...env, QUORATE_TEST_DIR: dir, QUORATE_CONTROL_GROUP: group },
  });
  const ended = new Promise<Reply>((resolve) => {
    child.once("exit", () => resolve({ error: "the cluster's process has exited" }));
    child.on("error", ({ message }) => resolve({ error: message }));
  });
  const call = async <T>(method: Method, argument: unknown): Promise<T> => {
    const replied = new Promise<Reply>((resolve) => child.once("message", resolve));
    child.send({ method, argument } satisfies Call<Method>);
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
