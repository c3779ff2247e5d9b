/**
 * What becomes of a process that was started: its result, its time limit, its output. A daemon that
 * an agent leaves behind may hold stdout and stderr open; the end of the agent is the end of the
 * run.
 */
import { setImmediate as nextRound, setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";
import { deferred } from "../deferred.ts";
import { TimeLimit } from "../time-limit.ts";
import { groupAlive, killGroup } from "./process-group.ts";

export interface RunOptions {
  readonly command: string;
  readonly args: readonly string[];
  /** The whole environment; nothing is inherited. */
  readonly env: Record<string, string>;
  readonly stdin?: string;
  readonly timeoutMs: number;
  /** Pauses of the machine do not count against `timeoutMs`; see `TimeLimit`. Default: they do. */
  readonly excludesPauses?: boolean;
  /** Characters kept of each stream, the last ones. Default: `OUTPUT_LENGTH_MAX`. */
  readonly outputLimit?: number;
  /** How long `lateStderr` listens to what the process leaves running. Default 0. */
  readonly lateMs?: number;
  readonly cwd?: string;
  /** Aborting it has the effect of `kill`. */
  readonly signal?: AbortSignal | undefined;
}

export interface RunResult {
  /** Exit code, null when a signal ended it or it never ran. */
  readonly code: number | null;
  readonly signal: string | null;
  /**
   * The whole group was killed because the time was over. What the agent had done by then is
   * unknown.
   */
  readonly timedOut: boolean;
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
  /** Also the id of the process group; 0 when the command was not started (yet). */
  readonly pid: number;
  /** The same, once it is known. Never rejects. */
  readonly started: Promise<number>;
  /**
   * Never rejects. After a timeout or `kill` it resolves when the group is gone, or 5 s after the
   * kill (see `groupAlive`).
   */
  readonly result: Promise<RunResult>;
  /**
   * What came on stderr after the result, from parts that went on in the background: once all of
   * them have closed it, or `lateMs` are over. Never rejects.
   */
  readonly lateStderr: Promise<string>;
  /** SIGKILL for the whole group. */
  kill(): void;
}

export interface Exit {
  readonly code: number | null;
  readonly signal: string | null;
  /** Why it never ran. */
  readonly spawnError?: string;
}

/** A process that was started, by whomever. */
export interface Spawned {
  readonly stdout: NodeJS.ReadableStream;
  readonly stderr: NodeJS.ReadableStream;
  /** Comes after what the process wrote. */
  readonly exited: Promise<Exit>;
  /** Never rejects; 0: it was not started. */
  readonly started: Promise<number>;
  /** 0 while it is not known. */
  pid(): number;
  /** SIGKILL for the whole group; one that does not run yet never will. */
  kill(): void;
}

export const OUTPUT_LENGTH_MAX = 65_536;
/**
 * The event loop reads the pipes before it reports the exit, and what the process wrote was there
 * by then; the rounds are for a poll that was full. Waiting for the end of the pipes instead would
 * wait for every daemon that inherited them.
 */
const DRAIN_ROUNDS = 2;
const GROUP_GONE_MS = 5_000;

/** What could not be started. */
export function neverStarted(error: unknown, startedAt: number): RunningProcess {
  const result = { code: null, signal: null, timedOut: false, stdout: "", stderr: "" };
  const elapsedMs = performance.now() - startedAt;
  return {
    pid: 0,
    started: Promise.resolve(0),
    result: Promise.resolve({ ...result, elapsedMs, spawnError: reasonOf(error) }),
    lateStderr: Promise.resolve(""),
    kill: () => {},
  };
}

export function supervise(child: Spawned, options: RunOptions, startedAt: number): RunningProcess {
  const { promise: unkillable, resolve: giveUp } = deferred<Exit>();
  let patience: NodeJS.Timeout | null = null;
  let timedOut = false;
  const kill = (): void => {
    child.kill();
    patience ??= setTimeout(() => giveUp({ code: null, signal: null }), GROUP_GONE_MS);
  };
  const stdout = keepTail(child.stdout, options.outputLimit ?? OUTPUT_LENGTH_MAX);
  const stderr = keepTail(child.stderr, options.outputLimit ?? OUTPUT_LENGTH_MAX);
  const { promise: lateStderr, resolve: endLate } = deferred<string>();
  const cancelLimit = startLimit(options, () => {
    timedOut = true;
    kill();
  });
  if (options.signal?.aborted === true) kill();
  options.signal?.addEventListener("abort", kill);

  const finish = async (): Promise<RunResult> => {
    // One that waits for a disk does not exit, whatever it is sent
    const { code, signal, spawnError = null } = await Promise.race([child.exited, unkillable]);
    cancelLimit();
    options.signal?.removeEventListener("abort", kill);
    for (let round = 0; round < DRAIN_ROUNDS; round += 1) await nextRound();
    if (patience !== null && (code !== null || signal !== null)) await groupGone(child.pid());
    if (patience !== null) clearTimeout(patience);
    const result = {
      code,
      signal,
      timedOut,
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

/** Returns the function that cancels it. */
function startLimit({ timeoutMs, excludesPauses }: RunOptions, onExpiry: () => void): () => void {
  if (excludesPauses === true) {
    const limit = new TimeLimit(timeoutMs, { onExpiry });
    return () => limit.cancel();
  }
  const timer = setTimeout(onExpiry, timeoutMs);
  return () => clearTimeout(timer);
}

/** Kill can meet a member that is just forking, so it is repeated until nobody is left. */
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

/** Waits for it, but not longer; keeps no program alive. */
function within(forMs: number, event: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, forMs);
    timer.unref();
    void event.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

interface Tail {
  text(): string;
  /**
   * Forgets the text, and gives what comes after it until the stream ends, or for so long; then
   * releases.
   */
  rest(forMs: number): Promise<string>;
  /**
   * Forgets the text. A daemon that still writes is read and ignored, so that it neither blocks nor
   * gets SIGPIPE.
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
