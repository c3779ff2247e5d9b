/**
 * Spawns processes through a small helper process. Node.js forks its whole address space for each
 * child and blocks until the child has started. In a service, that fork takes tens of milliseconds,
 * or a second on a busy machine; in the helper it takes about one millisecond. Children are
 * set up and supervised as with `runProcess`.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import { PassThrough } from "node:stream";
import { getSystemErrorName } from "node:util";
import type { Logger } from "../logger.ts";
import { SYSTEM_PATH, commandFields, findPerl, perlArguments } from "./perl-child-setup.ts";
import { killGroup } from "./process-group.ts";
import { resetPriority } from "./reset-priority.ts";
import { runProcess } from "./spawn.ts";
import { STARTER_PROGRAM } from "./spawn-helper-script.ts";
import {
  type Exit,
  type RunOptions,
  type RunningProcess,
  type Spawned,
  groupGone,
  supervise,
} from "./supervise-process.ts";

export interface ProcessStarter {
  /** Like `runProcess`, but standard input is empty, and `resetsPriority` is always true. */
  readonly run: (options: Omit<RunOptions, "stdin">) => RunningProcess;
  /** Stops the helper, after which no output or exit status can be received from its children. */
  close(): void;
}

const HEAD_BYTES = 9;
const SIGNALS = new Map(Object.entries(constants.signals).map(([name, number]) => [number, name]));

/** The children get `umask` if it is given and Perl works, and otherwise this process's umask. */
export function createProcessStarter(log: Logger, umask?: number): ProcessStarter {
  const starter = new Starter(log, umask === undefined ? "" : `umask ${umask};`);
  return { run: (options) => starter.run(options), close: () => starter.close() };
}

interface Message {
  readonly letter: string;
  readonly id: number;
  readonly data: Buffer;
}

class Run implements Spawned {
  readonly stdout: PassThrough = new PassThrough();
  readonly stderr: PassThrough = new PassThrough();
  readonly exited: Promise<Exit>;
  readonly started: Promise<number>;
  readonly end: (exit: Exit) => void;
  readonly #start: (pid: number) => void;
  #pid = 0;
  #ended = false;
  #unwanted = false;

  constructor() {
    const exited = Promise.withResolvers<Exit>();
    const started = Promise.withResolvers<number>();
    this.exited = exited.promise;
    this.started = started.promise;
    this.#start = started.resolve;
    this.end = (exit) => {
      this.#ended = true;
      if (exit.spawnError !== undefined) this.#pid = 0;
      started.resolve(0);
      exited.resolve(exit);
    };
  }

  pid(): number {
    return this.#pid;
  }

  /**
   * Called when the child has been forked and is waiting to exec. Returns false if `kill` was
   * already called for the child.
   */
  begin(pid: number): boolean {
    this.#pid = pid;
    resetPriority(pid);
    this.#start(pid);
    if (this.#unwanted) this.kill();
    return !this.#unwanted;
  }

  /** Kills the child because the helper is gone and cannot report its exit. */
  async abandon(): Promise<void> {
    if (!this.#ended) {
      this.kill();
      if (this.#pid !== 0) await groupGone(this.#pid);
      this.end(this.#pid === 0 ? neverRan("EAGAIN") : { code: null, signal: "SIGKILL" });
    }
    this.stdout.end();
    this.stderr.end();
  }

  /** True once the child has exited and both output streams are closed. */
  get over(): boolean {
    return this.#ended && this.stdout.writableEnded && this.stderr.writableEnded;
  }

  kill(): void {
    this.#unwanted = true;
    if (this.#pid === 0) return;
    killGroup(this.#pid);
    if (!this.#ended) killSingle(this.#pid);
  }
}

class Starter {
  readonly #log: Logger;
  readonly #program: string;
  readonly #runs = new Map<number, Run>();
  #helper: ChildProcess | null = null;
  #lastId = 0;
  /** True if this machine has no working perl. */
  #isUnusable = findPerl() === null;
  #isClosed = false;

  constructor(log: Logger, prologue: string) {
    this.#log = log;
    this.#program = prologue + STARTER_PROGRAM;
    if (!this.#isUnusable) this.#helper = this.#launch();
    else log.warn({}, "perl is not installed, so agents start more slowly");
  }

  run(options: RunOptions): RunningProcess {
    const { command, args, env, cwd = "/" } = options;
    const fields = commandFields(cwd, [command, ...args], env);
    // NUL bytes in arguments are always invalid. Pass such a call to `runProcess`, so that Node.js
    // reports its usual error.
    const isOdd = fields.some((field) => field.includes("\0"));
    if (this.#isUnusable || this.#isClosed || isOdd)
      return runProcess({ ...options, cwd, resetsPriority: true });
    this.#helper ??= this.#launch();
    this.#lastId += 1;
    const run = new Run();
    this.#runs.set(this.#lastId, run);
    this.#send("S", this.#lastId, fields.join("\0"));
    return supervise(run, options, performance.now());
  }

  close(): void {
    this.#isClosed = true;
    this.#helper?.stdin?.end();
  }

  #launch(): ChildProcess {
    const helper = spawn("perl", perlArguments(this.#program), {
      env: { PATH: SYSTEM_PATH },
      stdio: ["pipe", "pipe", "inherit"],
      detached: true,
    });
    let hasReplied = false;
    let received: Buffer = Buffer.alloc(0);
    helper.stdout.on("data", (part: Buffer) => {
      hasReplied = true;
      received = this.#take(received.length === 0 ? part : Buffer.concat([received, part]));
    });
    helper.stdin.on("error", () => {}); // handled by the close event
    helper.on("error", (error) => this.#onEnd(helper, error.message, hasReplied));
    helper.on("close", (code, signal) => {
      this.#onEnd(helper, `it exited with ${signal ?? `code ${code}`}`, hasReplied);
    });
    return helper;
  }

  /** Handles all complete messages, and returns the remaining bytes. */
  #take(received: Buffer): Buffer {
    let at = 0;
    while (received.length - at >= HEAD_BYTES) {
      const end = at + 4 + received.readUInt32BE(at);
      if (received.length < end) break;
      const letter = String.fromCharCode(received[at + 4]!);
      const id = received.readUInt32BE(at + 5);
      this.#onMessage(letter, id, received.subarray(at + HEAD_BYTES, end));
      at = end;
    }
    return received.subarray(at);
  }

  #onMessage(letter: string, id: number, data: Buffer): void {
    const run = this.#runs.get(id);
    if (run === undefined) return;
    this.#dispatch(run, { letter, id, data });
    if (run.over) this.#runs.delete(id);
  }

  #dispatch(run: Run, { letter, id, data }: Message): void {
    switch (letter) {
      case "P":
        if (run.begin(Number(data.toString()))) this.#send("G", id, "");
        return;
      case "O":
        return void run.stdout.write(data);
      case "R":
        return void run.stderr.write(data);
      case "C":
        return void run.stdout.end();
      case "D":
        return void run.stderr.end();
      case "X":
        return run.end(exitOf(Number(data.toString())));
      case "E":
        return run.end(neverRan(getSystemErrorName(-Number(data.toString()))));
    }
  }

  #send(letter: string, id: number, text: string): void {
    const data = Buffer.from(text, "utf8");
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeUInt32BE(HEAD_BYTES - 4 + data.length, 0);
    head.write(letter, 4, "latin1");
    head.writeUInt32BE(id, 5);
    this.#helper?.stdin?.write(Buffer.concat([head, data]));
  }

  /**
   * Handles the helper's exit by killing its children, whose exits could no longer be reported. The
   * next `run` call launches a new helper.
   */
  #onEnd(helper: ChildProcess, why: string, hasReplied: boolean): void {
    if (this.#helper !== helper) return;
    this.#helper = null;
    this.#isUnusable = !hasReplied;
    if (!this.#isClosed)
      this.#log.warn({ why }, "the helper process that starts agents has exited");
    for (const run of this.#runs.values()) void run.abandon();
    this.#runs.clear();
  }
}

function exitOf(status: number): Exit {
  const signal = status & 0x7f;
  if (signal === 0) return { code: status >> 8, signal: null };
  return { code: null, signal: SIGNALS.get(signal) ?? `signal ${signal}` };
}

function neverRan(why: string): Exit {
  return { code: null, signal: null, spawnError: `spawn ${why}` };
}

/** Kills a child that does not have its own process group yet. */
function killSingle(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // Already gone.
  }
}
