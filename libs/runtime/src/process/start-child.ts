/**
 * Starts a child in its own session, with descriptors 0, 1 and 2 only, as pipes, and with the limit
 * on open files that this process was started with. Node.js alone would give it sockets, which
 * cannot be opened as /dev/stdin, its own raised limit, and the stores.
 */
import { PassThrough, type Writable } from "node:stream";
import type { ChildCommand, ChildStreams, ForkedChild } from "./child.ts";
import { startWrapped } from "./exec-wrapper.ts";
import { killGroup } from "./process-group.ts";
import { startWithoutPerl } from "./start-without-perl.ts";
import type { Exit, Spawned } from "./supervise-process.ts";

export interface Child extends Spawned {
  /** Errors are ignored, because a child need not read its input. */
  readonly stdin: Writable;
  /** Lets this process exit without waiting for the child. */
  unref(): void;
}

/** Never throws: `exited` reports a failure to start. */
export function startChild(command: ChildCommand): Child {
  const [stdin, stdout, stderr] = [new PassThrough(), new Output(), new Output()];
  const started = Promise.withResolvers<number>();
  let forked: ForkedChild | null = null;
  let isKilled = false;

  async function run(): Promise<Exit> {
    const wrapped = startWrapped(command);
    if (wrapped !== null) {
      forked = wrapped;
      const streams = await wrapped.streams;
      if (streams !== null) return follow(wrapped, streams);
      // The pid is known from the start, so a kill may come before the command has replaced Perl
      const { signal } = await wrapped.exited;
      if (isKilled || signal === "SIGKILL" || signal === "SIGTERM") return follow(wrapped, null);
    }
    const direct = startWithoutPerl(command);
    forked = direct;
    return follow(direct, direct.streams);
  }

  async function follow(child: ForkedChild, streams: ChildStreams | null): Promise<Exit> {
    started.resolve(child.pid);
    if (streams !== null) stdin.pipe(streams.stdin).on("error", () => {});
    stdout.attach(streams?.stdout);
    stderr.attach(streams?.stderr);
    const exit = await child.exited;
    streams?.stdin.destroy();
    if (exit.spawnError !== undefined) forked = null;
    return exit;
  }

  stdin.on("error", () => {});
  return {
    stdin,
    stdout,
    stderr,
    exited: run(),
    started: started.promise,
    pid: () => forked?.pid ?? 0,
    kill() {
      isKilled = true;
      killGroup(forked?.pid ?? 0);
    },
    unref: () => forked?.unref(),
  };
}

/** An output stream of a child, which can be read before its pipe exists. */
class Output extends PassThrough {
  #pipe: ChildStreams["stdout"] | undefined;

  /** Without a pipe, the stream is empty. */
  attach(pipe: ChildStreams["stdout"] | undefined): void {
    this.#pipe = pipe;
    if (pipe === undefined) this.end();
    else pipe.on("error", () => this.end()).pipe(this);
  }

  unref(): void {
    this.#pipe?.unref?.();
  }
}
