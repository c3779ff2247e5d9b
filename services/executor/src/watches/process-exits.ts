/** Reports the exit of processes: through pidfds, or by polling where there are none. */
import { closeSync } from "node:fs";
import { processStartTime } from "@quorate/runtime";
import type { FoundProcess } from "./daemon-finder.ts";
import type { SourceContext, Subscriber } from "./watch-source.ts";

type Identity = Pick<FoundProcess, "pid" | "startTime">;

const POLL_MS = 250;

export class ProcessExits {
  readonly #context: SourceContext;
  readonly #polled = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;

  constructor(context: SourceContext) {
    this.#context = context;
  }

  watch(processes: readonly Identity[], { onEvent, signal }: Subscriber): void {
    if (signal.aborted) return;
    const stops = new Set<() => void>();
    signal.addEventListener("abort", () => stops.forEach((stop) => stop()));
    for (const process of processes) {
      const onExit = (): void => {
        if (!stops.delete(stop)) return;
        stop();
        onEvent(`process ${process.pid} exited`);
      };
      const stop = this.#follow(process.pid, onExit) ?? this.#poll(process, onExit);
      stops.add(stop);
      // The pid may have been reused since the process was listed
      if (!signal.aborted && hasExited(process)) onExit();
      if (signal.aborted) return;
    }
  }

  /** Returns a function that ends the wait, or null if there is no pidfd. */
  #follow(pid: number, onExit: () => void): (() => void) | null {
    let opened: number | null = null;
    try {
      const kernel = this.#context.kernel();
      const fd = (opened = kernel.openProcess(pid));
      const unfollow = kernel.follow(fd, onExit);
      return () => {
        unfollow();
        closeSync(fd);
      };
    } catch (error) {
      if (opened !== null) closeSync(opened);
      if ((error as NodeJS.ErrnoException).code !== "ESRCH")
        this.#context.warn(`cannot open a pidfd; processes are polled every ${POLL_MS} ms`, error);
      return null;
    }
  }

  #poll(process: Identity, onExit: () => void): () => void {
    const check = (): void => {
      if (hasExited(process)) onExit();
    };
    if (this.#polled.size === 0)
      this.#timer = setInterval(() => this.#polled.forEach((one) => one()), POLL_MS).unref();
    this.#polled.add(check);
    return () => {
      this.#polled.delete(check);
      if (this.#polled.size === 0) clearInterval(this.#timer);
    };
  }
}

function hasExited({ pid, startTime }: Identity): boolean {
  return processStartTime(pid) !== startTime;
}
