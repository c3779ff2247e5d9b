/**
 * Runs a `Trial` against the real kernel, in a worker thread as in quorate-node, and prints its
 * `TrialResult`. It must run in new PID, mount and network namespaces.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { workerData } from "node:worker_threads";
import type { Appearances, WatchTarget } from "@quorate/executor";
import { AGENT_PATH } from "@quorate/ocf";
import { openKernelEvents, runProcess, silentLogger } from "@quorate/runtime";
import { createWatches } from "../src/watches/watches.ts";

/** The shell commands run before the watch, as disturbances, and as the failure. */
export interface Trial {
  readonly target: WatchTarget | Appearances;
  readonly before: string;
  readonly harmless: string;
  readonly failure: string;
  readonly hasNoKoffi?: boolean;
}

export interface TrialResult {
  readonly falseEvents: readonly string[];
  readonly event: string;
  /** The descriptors of the watch that a child process would inherit. */
  readonly inherited: number;
  /** The descriptors that renewals of the watch have left open. */
  readonly leaked: number;
}

const SETTLE_MS = 400;
const O_CLOEXEC = 0o2000000;

async function run(trial: Trial): Promise<TrialResult> {
  const openKernel: typeof openKernelEvents = () => {
    if (trial.hasNoKoffi === true) throw new Error("Cannot find module 'koffi'");
    return openKernelEvents();
  };
  const watches = createWatches({ start: runProcess, log: silentLogger, openKernel });
  const events: string[] = [];
  const onEvent = (event: string): void => void events.push(event);
  const { target } = trial;
  let previous = new AbortController();
  const watch = (): Promise<void> => {
    if ("kind" in target)
      return new Promise((onReady) => watches.watch("it", [target], { onReady, onEvent }));
    previous.abort();
    previous = new AbortController();
    return watches.watchAppearances(target, { onEvent, signal: previous.signal });
  };
  const descriptors = async (): Promise<number> => {
    await sleep(SETTLE_MS);
    return readdirSync("/proc/self/fd").length;
  };
  const usual = countInheritable();
  await shell(trial.before);
  await watch();
  const first = await descriptors();
  for (let round = 0; round < 3; round += 1) await watch();
  const leaked = (await descriptors()) - first;
  const inherited = countInheritable() - usual;
  await shell(trial.harmless);
  await sleep(SETTLE_MS);
  const falseEvents = events.splice(0);
  await shell(trial.failure);
  while (events.length === 0) await sleep(10);
  watches.close();
  return { falseEvents, event: events[0] ?? "", inherited, leaked };
}

async function shell(script: string): Promise<void> {
  const call = { command: "sh", args: ["-ec", script], env: { PATH: AGENT_PATH } };
  const { code, stderr } = await runProcess({ ...call, timeoutMs: 60_000 }).result;
  if (code !== 0) throw new Error(`${script}: ${stderr}`);
}

function countInheritable(): number {
  return readdirSync("/proc/self/fdinfo")
    .map((fd) => `/proc/self/fdinfo/${fd}`)
    .filter((file) => existsSync(file))
    .map((file) => /^flags:\s*(\d+)/m.exec(readFileSync(file, "utf8"))?.[1] ?? "")
    .filter((flags) => (Number.parseInt(flags, 8) & O_CLOEXEC) === 0).length;
}

process.stdout.write(JSON.stringify(await run(JSON.parse(workerData as string) as Trial)));
