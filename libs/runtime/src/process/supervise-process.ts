/**
 * Supervises a spawned process: its result, timeout and output. The run ends when the agent exits,
 * even if a daemon that it left behind keeps stdout and stderr open.
 */
import { setImmediate as nextRound } from "node:timers/promises";
import { TimeLimit } from "../time/time-limit.ts";
import { groupAlive, killGroup } from "./process-group.ts";
import type { HangEvidence } from "./process-tree.ts";
import { Timer, sleep } from "../time/long-timer.ts";

export interface RunOptions {
  readonly command: string;
  readonly args: readonly string[];
  /** The whole environment; nothing is inherited. */
  readonly env: Record<string, string>;
  readonly stdin?: string;
  readonly timeoutMs: number;
  /**
   * If true, time during which the machine is paused (a VM pause or cgroup freeze) does not count
   * against `timeoutMs`. See `TimeLimit`.
   */
  readonly excludesPauses?: boolean;
  /**
   * Inspects the process group after a timeout, before it is killed. The kill waits for at most
   * `INSPECT_MS`.
   */
  readonly inspect?: (group: number) => Promise<HangEvidence>;
  /** Number of trailing characters kept per stream. Default: `OUTPUT_LENGTH_MAX`. */
  readonly outputLimit?: number;
  /**
   * How long after the exit to keep collecting stderr from background processes, for `lateStderr`.
   * Default: 0.
   */
  readonly lateMs?: number;
  readonly cwd?: string;
  /** Receives the stderr output as it arrives. */
  readonly onStderr?: (chunk: string) => void;
  /** If true, the child gets neither our raised priority nor our protection from the OOM killer. */
  readonly resetsPriority?: boolean;
  /** Aborting this signal has the same effect as calling `kill`. */
  readonly signal?: AbortSignal | undefined;
}

export interface RunResult {
  /** The exit code. Null if the process was killed by a signal or never ran. */
  readonly code: number | null;
  readonly signal: string | null;
  /**
   * True if the process group was killed because of the timeout. The agent may have done none, some
   * or all of its work.
   */
  readonly timedOut: boolean;
  /** The result of `inspect`, if there is one. */
  readonly evidence?: HangEvidence;
  readonly stdout: string;
  readonly stderr: string;
  readonly elapsedMs: number;
  /**
   * Why the command could not be started (not found, not executable, no more processes); null when
   * it ran.
   */
  readonly spawnError: string | null;
}

export interface RunningProcess {
  /** The process id, which is also the process group id. 0 if the command has not started. */
  readonly pid: number;
  /** Resolves with `pid` once it is known. Never rejects. */
  readonly started: Promise<number>;
  /**
   * Resolves when the process has exited; never rejects. After a timeout or `kill`, resolves once
   * the whole process group is gone, but at most 5 s after the kill (see `groupAlive`).
   */
  readonly result: Promise<RunResult>;
  /**
   * The stderr output that background processes wrote after `result` resolved. Resolves when all
   * those processes have closed the stream, or after `lateMs`. Never rejects.
   */
  readonly lateStderr: Promise<string>;
  /** Sends SIGKILL to the whole process group. */
  kill(): void;
}

export interface Exit {
  readonly code: number | null;
  readonly signal: string | null;
  /** Set if the process never ran. */
  readonly spawnError?: string;
}

/** A child process, spawned by start-child.ts or by the helper process of process-starter.ts. */
export interface Spawned {
  readonly stdout: NodeJS.ReadableStream;
  readonly stderr: NodeJS.ReadableStream;
  /** Resolves after the process's output has been delivered. */
  readonly exited: Promise<Exit>;
  /** Resolves with the pid, or with 0 if the process was not started. Never rejects. */
  readonly started: Promise<number>;
  /** Returns 0 until the pid is known. */
  pid(): number;
  /**
   * Sends SIGKILL to the whole process group. If the process has not started yet, prevents it from
   * starting.
   */
  kill(): void;
}

export const OUTPUT_LENGTH_MAX = 65_536;
/**
 * The number of event loop turns to wait for remaining output after the process exits. Pipes are
 * normally read before the exit is reported, but not if more I/O events are pending than one turn
 * handles. Waiting for EOF instead would block on any daemon that inherited the pipes.
 */
const DRAIN_ROUNDS = 2;
const GROUP_GONE_MS = 5_000;
const INSPECT_MS = 500;

export function supervise(child: Spawned, options: RunOptions, startedAt: number): RunningProcess {
  const { promise: unkillable, resolve: giveUp } = Promise.withResolvers<Exit>();
  let killTimer: Timer | null = null;
  let timedOut = false;
  const kill = (): void => {
    child.kill();
    killTimer ??= new Timer(() => giveUp({ code: null, signal: null }), GROUP_GONE_MS);
  };
  const stdout = keepTail(child.stdout, options.outputLimit ?? OUTPUT_LENGTH_MAX);
  const stderr = keepTail(child.stderr, options.outputLimit ?? OUTPUT_LENGTH_MAX);
  if (options.onStderr !== undefined) child.stderr.on("data", options.onStderr);
  const { promise: lateStderr, resolve: endLate } = Promise.withResolvers<string>();
  let inspection: Promise<HangEvidence | null> | null = null;
  const cancelLimit = startLimit(options, () => {
    timedOut = true;
    if (options.inspect === undefined || child.pid() === 0) return kill();
    inspection = inspectBriefly(options.inspect, child.pid()).finally(kill);
  });
  if (options.signal?.aborted === true) kill();
  options.signal?.addEventListener("abort", kill);

  const finish = async (): Promise<RunResult> => {
    // A process in uninterruptible sleep does not exit, even on SIGKILL.
    const { code, signal, spawnError = null } = await Promise.race([child.exited, unkillable]);
    cancelLimit();
    // Even if the process has exited meanwhile, the rest of its group is still to be killed
    const evidence = await inspection;
    options.signal?.removeEventListener("abort", kill);
    for (let round = 0; round < DRAIN_ROUNDS; round += 1) await nextRound();
    if (killTimer !== null && (code !== null || signal !== null)) await groupGone(child.pid());
    killTimer?.cancel();
    const result = {
      code,
      signal,
      timedOut,
      ...(evidence === null ? {} : { evidence }),
      stdout: stdout.text(),
      stderr: stderr.text(),
      elapsedMs: performance.now() - startedAt,
      spawnError,
    };
    stdout.release();
    void stderr.rest(options.lateMs ?? 0).then(endLate);
    return result;
  };
  const { started } = child;
  return {
    get pid() {
      return child.pid();
    },
    started,
    result: finish(),
    lateStderr,
    kill,
  };
}

/** Returns null if the inspection fails or takes too long. */
async function inspectBriefly(
  inspect: NonNullable<RunOptions["inspect"]>,
  group: number,
): Promise<HangEvidence | null> {
  const { promise: tooLate, resolve } = Promise.withResolvers<null>();
  const timer = new Timer(() => resolve(null), INSPECT_MS);
  try {
    return await Promise.race([inspect(group), tooLate]);
  } catch {
    return null;
  } finally {
    timer.cancel();
  }
}

/** Starts the timeout, and returns a function that cancels it. */
function startLimit({ timeoutMs, excludesPauses }: RunOptions, onExpiry: () => void): () => void {
  if (excludesPauses === true) {
    const limit = new TimeLimit(timeoutMs, { onExpiry });
    return () => limit.cancel();
  }
  const timer = new Timer(onExpiry, timeoutMs);
  return () => timer.cancel();
}

/** Kills the group repeatedly until it is empty, because a member may fork during a kill. */
export async function groupGone(pgid: number): Promise<void> {
  const until = performance.now() + GROUP_GONE_MS;
  for (
    let waitMs = 1;
    groupAlive(pgid) && performance.now() < until;
    waitMs = Math.min(waitMs * 2, 50)
  ) {
    killGroup(pgid);
    await sleep(waitMs);
  }
}

/** Waits for `event` for at most `forMs`, without keeping the process alive. */
function within(forMs: number, event: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = new Timer(resolve, forMs);
    timer.unref();
    void event.then(() => {
      timer.cancel();
      resolve();
    });
  });
}

interface Tail {
  text(): string;
  /**
   * Collects further output until EOF or for at most `forMs`, then calls `release` and returns that
   * output.
   */
  rest(forMs: number): Promise<string>;
  /**
   * Frees the collected output. Later output is read and discarded, so that a daemon that inherited
   * the pipe neither blocks nor gets SIGPIPE.
   */
  release(): void;
}

function keepTail(stream: NodeJS.ReadableStream & { unref?: () => void }, limit: number): Tail {
  let chunks: string[] = [];
  let length = 0;
  let kept = true;
  const text = (): string => (limit === 0 ? "" : chunks.join("").slice(-limit));
  const release = (): void => {
    kept = false;
    chunks = [];
    stream.unref?.();
  };
  const ended = new Promise<void>((resolve) => stream.once("close", () => resolve()));
  stream.setEncoding("utf8");
  stream.on("error", () => {});
  stream.on("data", (chunk: string) => {
    if (!kept) return;
    chunks.push(chunk);
    length += chunk.length;
    if (length <= 2 * limit) return;
    chunks = [chunks.join("").slice(-limit)];
    length = limit;
  });
  return {
    text,
    release,
    async rest(forMs) {
      chunks = [];
      length = 0;
      stream.unref?.();
      if (forMs > 0) await within(forMs, ended);
      const late = text();
      release();
      return late;
    },
  };
}
