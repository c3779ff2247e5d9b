/** Performs the tasks of a rolling run on this machine: hooks, health checks and the reboot. */
import { existsSync } from "node:fs";
import { type NodeName, reasonOf } from "@quorate/core";
import type { TaskOrder, TaskResult } from "@quorate/policy-engine";
import { runProcess } from "@quorate/runtime";
import { type HookPaths, awaitHook, isHookRunning, startHook } from "./detached-hook.ts";
import { type HookPlaces, findHealthHooks, findHook } from "./hook-files.ts";
import { lastLine, masked, tailOf } from "./shown-output.ts";

export interface MachineTaskParts {
  readonly node: NodeName;
  readonly places: HookPlaces;
  readonly paths: HookPaths;
  /** The file whose presence asks for a reboot. */
  readonly rebootFlag: string;
  /** True if this process runs as root under systemd. */
  readonly isSystemdUnit: boolean;
  readonly machine: {
    /** Resolves with the reason why `reboot` would fail, or with null. */
    whyNoReboot(): Promise<string | null>;
    isStopping(): Promise<boolean>;
    reboot(): Promise<void>;
  };
  /** Returns the texts to mask in the output of hooks. */
  readonly secrets: () => readonly string[];
  /** Ends the wait for a hook. The hook itself continues. */
  readonly signal: AbortSignal;
}

export interface MachineTasks {
  /** Never rejects. */
  perform(order: TaskOrder): Promise<TaskResult>;
  /** Resolves with the reason why a rolling reboot would fail here, or with an empty string. */
  whyUnfit(hook: string): Promise<string>;
}

const HEALTH_TIMEOUT_MS = 30_000;
const NEEDED_TIMEOUT_MS = 300_000;
const LINE_LENGTH_MAX = 200;
export const HOOK_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const OK: TaskResult = { outcome: "ok", detail: "" };

export function createMachineTasks(parts: MachineTaskParts): MachineTasks {
  const { node, places, paths, machine } = parts;
  const env = { PATH: HOOK_PATH, HOME: "/root", LC_ALL: "C.UTF-8", CLUSTER_NODE: node };

  /** Returns the last line, after a colon, as one short line without secrets. */
  function quoted(output: string): string {
    const line = lastLine(masked(output, parts.secrets()));
    return line === "" ? "" : `: ${line.slice(0, LINE_LENGTH_MAX)}`;
  }

  async function ask(command: string, timeoutMs: number): Promise<[number | null, string]> {
    const options = { command, args: [], env, cwd: "/", timeoutMs, signal: parts.signal };
    const { code, timedOut, stdout, stderr } = await runProcess({
      ...options,
      resetsPriority: true,
    }).result;
    if (timedOut) return [null, `: no answer within ${timeoutMs / 1000} s`];
    return [code, quoted(stdout) || quoted(stderr)];
  }

  async function health({ hook, isInService }: TaskOrder): Promise<TaskResult> {
    const no = (detail: string): TaskResult => ({ outcome: "no", detail });
    if (hook !== "") await findHook(places, hook);
    if (await isHookRunning(paths)) return no(`an earlier hook on ${node} to end`);
    if (await machine.isStopping()) return no(`${node}, which is shutting down`);
    for (const { name, program } of isInService ? await findHealthHooks(places) : []) {
      const [code, text] = await ask(program, HEALTH_TIMEOUT_MS);
      if (code !== 0) return no(`the health hook ${name} on ${node}${text}`);
    }
    return OK;
  }

  async function needed({ hook, isAfterHook }: TaskOrder): Promise<TaskResult> {
    if (existsSync(parts.rebootFlag)) return OK;
    const program = hook === "" ? null : (await findHook(places, hook)).needed;
    if (program === null) return hook === "" || isAfterHook ? { outcome: "no", detail: "" } : OK;
    const [code, text] = await ask(program, NEEDED_TIMEOUT_MS);
    if (code === 0 || code === 1) return { outcome: code === 0 ? "ok" : "no", detail: "" };
    return { outcome: "failed", detail: `the hook ${hook}.needed on ${node} failed${text}` };
  }

  async function runHook({ id, hook, hookTimeoutMs, mayBegin }: TaskOrder): Promise<TaskResult> {
    if (mayBegin) {
      const { program } = await findHook(places, hook);
      const hasOwnScope = parts.isSystemdUnit;
      await startHook(paths, { id, program, env, timeoutMs: hookTimeoutMs, hasOwnScope });
    }
    const end = await awaitHook(paths, id, parts.signal);
    if (end === 0) return OK;
    const how = {
      timeout: `was stopped after ${Math.ceil(hookTimeoutMs / 1000)} s`,
      lost: "ended without a result",
    };
    const what = typeof end === "number" ? `exited with ${end}` : how[end];
    const output = quoted(await tailOf(paths.log));
    const detail = `the hook ${hook} on ${node} ${what}${output} (output in ${paths.log})`;
    return { outcome: "failed", detail };
  }

  const reboot = (): Promise<TaskResult> => machine.reboot().then(() => OK);
  const failure = (error: unknown): string => `on ${node}, ${reasonOf(error)}`;
  return {
    perform: (order) =>
      ({ health, needed, hook: runHook, reboot })
        [order.action](order)
        .catch((error: unknown) => ({ outcome: "failed", detail: failure(error) })),
    async whyUnfit(hook) {
      try {
        if (hook !== "") await findHook(places, hook);
        await findHealthHooks(places);
        const why = await machine.whyNoReboot();
        return why === null ? "" : `${node} cannot be rebooted: ${why}`;
      } catch (error) {
        return failure(error);
      }
    },
  };
}
