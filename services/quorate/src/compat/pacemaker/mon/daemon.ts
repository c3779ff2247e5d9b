/** `crm_mon --daemonize`, which keeps a status file up to date for the ClusterMon agent. */
import { resolve } from "node:path";
import { type CliEnvironment, CommandFailure, EXIT, replacePublicFile } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import { sleep } from "@quorate/runtime/timer";
import { readBytes } from "@quorate/runtime/input";
import type { ToolContext } from "../tool.ts";

export interface DaemonOptions {
  readonly file: string;
  readonly pidFile: string | null;
  readonly intervalMs: number;
  readonly render: () => Promise<string>;
  /** Returns the content of the file while the status cannot be read. */
  readonly renderFailure: (reason: string) => string;
}

/** Is set in the background process, which runs the same command line as its parent. */
const IS_DAEMON = "CRM_MON_IS_DAEMON";
const DETACH = ["--fork", "--wait", "sh", "-c", '"$@" </dev/null >/dev/null 2>&1 & echo $!', "sh"];
const DETACH_MS = 10_000;

/** Writes the file once, so that the caller sees any error, and continues in the background. */
export async function daemonize(options: DaemonOptions, context: ToolContext): Promise<number> {
  const { environment } = context.cli;
  if (environment.env[IS_DAEMON] === "1") return keepWriting(options, context);
  const { file, pidFile, render } = options;
  if (pidFile !== null) await requireNoDaemon(resolve(environment.cwd, pidFile));
  await replacePublicFile(file, await render(), environment);
  const pid = await startDaemon(environment);
  try {
    if (pidFile !== null) await replacePublicFile(pidFile, `${pid}\n`, environment);
  } catch (error) {
    process.kill(pid, "SIGKILL");
    throw error;
  }
  return EXIT.ok;
}

async function requireNoDaemon(pidFile: string): Promise<void> {
  const textOf = (path: string): Promise<string> => readBytes(path).then(String, () => "");
  const pid = Number.parseInt(await textOf(pidFile), 10);
  if (!(await textOf(`/proc/${pid}/cmdline`)).includes("crm_mon")) return;
  throw new CommandFailure(EXIT.error, `it is already running as process ${pid} (${pidFile})`);
}

async function startDaemon({ env, cwd }: CliEnvironment): Promise<number> {
  const defined = Object.entries(env).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  // Loaded on demand, because it would slow down the start of every command
  const { runProcess } = await import("@quorate/runtime");
  const { code, stdout, stderr, spawnError } = await runProcess({
    command: "/usr/bin/setsid",
    args: [...DETACH, process.execPath, ...process.execArgv, ...process.argv.slice(1)],
    env: { ...Object.fromEntries(defined), [IS_DAEMON]: "1" },
    cwd,
    timeoutMs: DETACH_MS,
  }).result;
  if (code === 0 && /^\d+\n$/.test(stdout)) return Number(stdout);
  throw new CommandFailure(EXIT.error, `cannot start the daemon: ${spawnError ?? stderr.trim()}`);
}

async function keepWriting(
  { file, intervalMs, render, renderFailure }: DaemonOptions,
  { cli: { environment }, request }: ToolContext,
): Promise<number> {
  // The ClusterMon agent recognises its process by this command line
  process.title = request;
  const stop = new AbortController();
  environment.onInterrupt(() => stop.abort());
  for (;;) {
    await sleep(intervalMs, { signal: stop.signal }).catch(() => {});
    if (stop.signal.aborted) break;
    const content = await render().catch((error: unknown) => renderFailure(reasonOf(error)));
    await replacePublicFile(file, content, environment);
  }
  return EXIT.ok;
}
