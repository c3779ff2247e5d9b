/**
 * Handles calls to Quorate's Pacemaker-compatible tools (such as `crm_attribute`) on the socket
 * `tools.sock`, for agents and other frequent callers. The calls run in a worker thread
 * (services/quorate/src/compat/pacemaker/calls), so that a crash or hang does not affect the
 * executor. The thread starts on the first call and exits when idle.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { QuorateError } from "@quorate/core";
import {
  type LineServer,
  type Logger,
  TimeLimit,
  type WorkerHandle,
  serveLines,
  startWorker,
} from "@quorate/runtime";
import { Timer } from "@quorate/runtime/timer";

/** The thread's program, relative to the executor's: in a package, and in a built clone. */
const THREADS = ["tool-thread.js", "../../../quorate/dist/compat/pacemaker/tool-thread.js"];
/** Only root may connect, because the tools run with the executor's privileges. */
const MODE = 0o600;
/**
 * Timeout for one tool call. A call that changes the cluster state may wait this long for a
 * majority of nodes to commit the change.
 */
const ANSWER_MS = 25_000;
/**
 * The worker thread exits after this long without a call. The period is longer than most monitor
 * intervals.
 */
const IDLE_MS = 600_000;

interface Request {
  readonly id: number;
  readonly line: string;
}

interface Reply {
  readonly id: number;
  readonly answer: string | null;
  readonly why: string;
}

export interface ToolCallOptions {
  /** The run directory (`paths.run` in the configuration). */
  readonly run: string;
  readonly log: Logger;
  /** The directory in which to look for the thread's module. */
  readonly programs?: string;
  /** How long an idle thread is kept, along with its memory. */
  readonly idleMs?: number;
}

/**
 * Starts listening for tool calls. Returns null if the worker thread's module is not installed;
 * each tool call then runs in its own process.
 */
export async function serveToolCalls({
  run,
  log,
  programs = import.meta.dirname,
  idleMs = IDLE_MS,
}: ToolCallOptions): Promise<LineServer | null> {
  const module = THREADS.map((path) => join(programs, path)).find((path) => existsSync(path));
  if (module === undefined) return null;
  const toolThread = new ToolThread(pathToFileURL(module), log, idleMs);
  const answer = (line: string): Promise<string> => toolThread.ask(line);
  const server = await serveLines({ path: join(run, "tools.sock"), answer, log, mode: MODE });
  return {
    async close() {
      await server.close();
      await toolThread.close();
    },
  };
}

interface Open {
  readonly resolve: (answer: string) => void;
  readonly reject: (error: Error) => void;
  readonly limit: TimeLimit;
}

class ToolThread {
  readonly #module: URL;
  readonly #log: Logger;
  readonly #idleMs: number;
  readonly #open: Map<number, Open> = new Map();
  #thread: WorkerHandle<Request> | null = null;
  #last = 0;
  #idle: Timer | null = null;

  constructor(module: URL, log: Logger, idleMs: number) {
    this.#module = module;
    this.#log = log;
    this.#idleMs = idleMs;
  }

  ask(line: string): Promise<string> {
    this.#idle?.cancel();
    const id = ++this.#last;
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const late = (): void => this.#giveUp(`no answer within ${ANSWER_MS} ms`);
    this.#open.set(id, { resolve, reject, limit: new TimeLimit(ANSWER_MS, { onExpiry: late }) });
    this.#thread ??= this.#start();
    this.#thread.post({ id, line });
    return promise;
  }

  async close(): Promise<void> {
    this.#idle?.cancel();
    const thread = this.#thread;
    this.#thread = null;
    this.#end("the executor is stopping");
    await thread?.terminate();
  }

  #start(): WorkerHandle<Request> {
    const thread: WorkerHandle<Request> = startWorker<Request, Reply>({
      url: this.#module,
      name: "tools",
      data: null,
      onMessage: (reply) => this.#onReply(reply),
      onExit: ({ code, error }) => {
        if (this.#thread === thread)
          this.#giveUp(error?.message ?? `the tool thread exited with code ${code}`);
      },
    });
    return thread;
  }

  #onReply({ id, answer, why }: Reply): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    this.#open.delete(id);
    open.limit.cancel();
    if (answer === null) open.reject(new QuorateError("QUORATE_DISCONNECTED", why));
    else open.resolve(answer);
    if (this.#open.size > 0) return;
    this.#idle = new Timer(() => void this.close(), this.#idleMs).unref();
  }

  #giveUp(why: string): void {
    this.#log.warn(
      { why },
      "the thread that serves Pacemaker's tools failed; the next call will restart it",
    );
    const thread = this.#thread;
    this.#thread = null;
    this.#end(why);
    void thread?.terminate();
  }

  #end(why: string): void {
    for (const { reject, limit } of this.#open.values()) {
      limit.cancel();
      reject(new QuorateError("QUORATE_DISCONNECTED", why));
    }
    this.#open.clear();
  }
}
