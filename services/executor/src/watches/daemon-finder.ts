/** Collects the facts from which `chooseDaemons` picks a resource's processes. Source: proc(5). */
import { uptime } from "node:os";
import { QuorateError, type ResourceId } from "@quorate/core";
import { type DaemonTarget, type ListedProcess, chooseDaemons } from "@quorate/executor";
import { parseStat } from "@quorate/runtime";
import { type SourceContext, coalesce } from "./watch-source.ts";

/** `pid` and `startTime` identify the process even if the pid is reused. */
export interface FoundProcess extends ListedProcess {
  readonly startTime: string;
}

type Stat = NonNullable<ReturnType<typeof parseStat>>;

const INIT = 1;
/** The parent of all kernel threads. In a container, pid 2 is an ordinary process. */
const KERNEL_THREADS = "kthreadd";
/** Times in /proc are in units of USER_HZ, which is 100 on every architecture of Node.js. */
const TICK_MS = 10;
const DEPTH_MAX = 64;
const VARIABLE = "OCF_RESOURCE_INSTANCE";

export class DaemonFinder {
  readonly #query: SourceContext["query"];
  readonly #list = coalesce(() => this.#readProcesses());
  /** The resource in the environment of each top process, by `identity`. */
  #resources: ReadonlyMap<string, ResourceId | null> = new Map();

  constructor({ query }: SourceContext) {
    this.#query = query;
  }

  async find(target: DaemonTarget): Promise<FoundProcess[]> {
    const pids = Promise.all(target.pidFiles.map((file) => this.#readPid(file)));
    return chooseDaemons(target, await this.#list(), await pids);
  }

  async fromPidFile(file: string): Promise<FoundProcess[]> {
    const [wanted, processes] = await Promise.all([this.#readPid(file), this.#list()]);
    return processes.filter(({ pid }) => pid === wanted);
  }

  /**
   * Returns 0 unless the file begins with a number. The daemon's account may own the file, and make
   * it a link to a device on which opening acts, such as a watchdog.
   */
  async #readPid(file: string): Promise<number> {
    const flags = ["iflag=nofollow,nonblock", "bs=32", "count=1", "status=none"];
    const text = await this.#query("dd", `if=${file}`, ...flags);
    return Number(/^\s*(\d{1,7})(?:\s|$)/.exec(text ?? "")?.[1] ?? 0);
  }

  async #readProcesses(): Promise<FoundProcess[]> {
    const text = await this.#query("sh", "-c", "exec cat /proc/[0-9]*/stat");
    if (text === null) throw new QuorateError("QUORATE_TIMEOUT", "cannot list the processes");
    const bootMs = Date.now() - uptime() * 1_000;
    const stats = new Map<number, Stat>();
    for (const line of text.split("\n")) {
      const stat = /^\d+ \(/.test(line) ? parseStat(line) : null;
      if (stat !== null && stat.state !== "Z") stats.set(Number.parseInt(line, 10), stat);
    }
    const ownTop = topOf(process.pid, stats);
    const listed = [...stats]
      .map(([pid, stat]) => ({ ...stat, pid, top: topOf(pid, stats) }))
      .filter(({ pid, top }) => pid !== INIT && pid !== ownTop && !isKernel(stats.get(top)));
    // A process that waits for its storage may block the reading of its environment
    await this.#readResources(listed.filter(({ pid, top, state }) => pid === top && state !== "D"));
    return listed.map(({ pid, top, name, startTime }) => ({
      pid,
      top,
      name,
      startTime,
      startedMs: bootMs + Number(startTime) * TICK_MS,
      resource: this.#resources.get(identity({ pid, startTime })) ?? null,
    }));
  }

  /** Reads each environment once, and only this one variable of it. */
  async #readResources(tops: readonly Pick<FoundProcess, "pid" | "startTime">[]): Promise<void> {
    const known = this.#resources;
    const files = tops
      .filter((top) => !known.has(identity(top)))
      .map(({ pid }) => `/proc/${pid}/environ`);
    const text =
      files.length === 0 ? "" : await this.#query("grep", "-asHz", `^${VARIABLE}=`, ...files);
    const found = new Map<number, ResourceId>();
    for (const line of (text ?? "").split("\0")) {
      const [, pid, resource] = /^\/proc\/(\d+)\/environ:\w+=(.+)$/.exec(line) ?? [];
      if (resource !== undefined) found.set(Number(pid), resource);
    }
    this.#resources = new Map(
      tops.map((top) => [identity(top), known.get(identity(top)) ?? found.get(top.pid) ?? null]),
    );
  }
}

function identity({ pid, startTime }: Pick<FoundProcess, "pid" | "startTime">): string {
  return `${pid}@${startTime}`;
}

function isKernel(top: Stat | undefined): boolean {
  return top?.parent === 0 && top.name === KERNEL_THREADS;
}

/** Orphans are adopted by the init process, or by the systemd of a user's session. */
function topOf(pid: number, stats: ReadonlyMap<number, Stat>): number {
  let top = pid;
  for (let depth = 0; depth < DEPTH_MAX; depth += 1) {
    const parent = stats.get(top)?.parent ?? INIT;
    if (parent === INIT || (stats.get(parent)?.name ?? "systemd") === "systemd") break;
    top = parent;
  }
  return top;
}
