/**
 * Performs the operations on shared files in a child process, one at a time. That process can act
 * as another account, and a file system that hangs blocks none of this process's threads.
 */
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { type Result, err, ok } from "@quorate/core";
import { spawnWithoutLeaks } from "../process/spawn-without-leaks.ts";
import { Timer } from "../time/long-timer.ts";
import type { FileOperations } from "./file-operations.ts";
import type { FileReply, FileRequest } from "./file-process.ts";

const PROGRAM = new URL(
  `./file-process${import.meta.url.endsWith(".ts") ? ".ts" : ".js"}`,
  import.meta.url,
);
const TIMEOUT_MS = 10_000;
/** The child ends after this long without a request. */
const IDLE_MS = 3_000;
const WAITING_MAX = 64;
const HUNG_MAX = 8;

export class FileAccess {
  readonly #timeoutMs: number;
  #child: ChildProcess | null = null;
  #idleTimer: Timer | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #waiting = 0;
  /** The paths of killed children that have not ended. Their last system call may still succeed. */
  readonly #hung = new Set<string>();
  #isClosed = false;

  constructor(timeoutMs: number = TIMEOUT_MS) {
    this.#timeoutMs = timeoutMs;
  }

  /** `path` is the file that the operation is about. Never rejects. */
  async perform<Name extends keyof FileOperations>(
    path: string,
    operation: Name,
    argument: Parameters<FileOperations[Name]>[0],
  ): Promise<Result<ReturnType<FileOperations[Name]>, string>> {
    if (this.#waiting >= WAITING_MAX) return err("too many file operations are waiting");
    this.#waiting += 1;
    const turn = this.#queue
      .then(() => this.#send(path, { operation, argument }))
      .catch((error: unknown) => ({ why: `cannot start a process: ${String(error)}` }));
    this.#queue = turn;
    const reply = await turn;
    this.#waiting -= 1;
    return "why" in reply ? err(reply.why) : ok(reply.value as ReturnType<FileOperations[Name]>);
  }

  /** Resolves when no operation is in progress. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stop();
    await this.#queue;
  }

  async #send(path: string, request: FileRequest): Promise<FileReply> {
    if (this.#isClosed) return { why: "the policy-engine is stopping" };
    const hangs = { why: "its file system does not answer" };
    if (this.#hung.has(path) || this.#hung.size >= HUNG_MAX) return hangs;
    this.#idleTimer?.cancel();
    const child = (this.#child ??= this.#start());
    const { promise, resolve } = Promise.withResolvers<FileReply>();
    const onGone = (): void => resolve({ why: "the process for file operations has ended" });
    const timer = new Timer(() => {
      this.#hung.add(path);
      child.once("exit", () => this.#hung.delete(path));
      this.#stop();
      resolve(hangs);
    }, this.#timeoutMs);
    child.once("message", resolve).once("exit", onGone).once("error", onGone);
    child.send(request);
    const reply = await promise;
    timer.cancel();
    child.off("message", resolve).off("exit", onGone).off("error", onGone);
    this.#idleTimer = new Timer(() => this.#stop(), IDLE_MS).unref();
    return reply;
  }

  #start(): ChildProcess {
    const child = spawnWithoutLeaks(process.execPath, [fileURLToPath(PROGRAM)], {
      // Share no output with the child, because a reader of that pipe would wait for it
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      cwd: "/",
      env: { PATH: "/usr/bin:/bin" },
    });
    const onGone = (): void => {
      if (this.#child === child) this.#stop();
    };
    child.on("error", onGone).on("exit", onGone).unref();
    child.channel?.unref();
    return child;
  }

  #stop(): void {
    this.#idleTimer?.cancel();
    this.#child?.kill("SIGKILL");
    this.#child = null;
  }
}
