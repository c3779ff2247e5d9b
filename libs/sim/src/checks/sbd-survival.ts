/**
 * Invariant 8 for SBD: a node that keeps reading the mailboxes in its notice is not reset by its
 * watchdog, even without quorum. A node stops reading once it knows that it is being fenced.
 */
import { parseSbdWatch } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { WatchdogNoticeRequest, WatchdogVerdict } from "@quorate/watchdog";
import type { EventQueue } from "../world/event-queue.ts";
import { Violation } from "./violation.ts";

/** The watchdog service ticks ten times per timeout, and at least this often. */
const TICK_MS_MAX = 500;
/** A read may follow the previous one this much later than a tick, unless the service hangs. */
const LATE_READ_MS = 200;
/** The time from the last feeding to the reset exceeds the device's timeout by less than this. */
const LATE_RESET_MS = 1_500;

interface Watcher {
  /** The number of devices, if the node knows that its notice names them all. Otherwise null. */
  deviceCount: number | null;
  steadySinceMs: number;
  readonly readAtMs: Map<string, number>;
}

export class SbdSurvival {
  readonly #queue: EventQueue;
  readonly #gapMsMax: number;
  readonly #steadyMs: number;
  readonly #watchers = new Map<NodeName, Watcher>();

  constructor(queue: EventQueue, watchdogTimeoutMs: number) {
    this.#queue = queue;
    this.#gapMsMax = Math.min(watchdogTimeoutMs / 10, TICK_MS_MAX) + LATE_READ_MS;
    this.#steadyMs = watchdogTimeoutMs + LATE_RESET_MS;
  }

  /** Call when the node's watchdog service starts. */
  started(node: NodeName): void {
    const steadySinceMs = this.#queue.nowMs;
    this.#watchers.set(node, { deviceCount: null, steadySinceMs, readAtMs: new Map() });
  }

  answered(node: NodeName, { sbd }: WatchdogNoticeRequest, verdict: WatchdogVerdict): void {
    const watcher = this.#watchers.get(node)!;
    const watch = sbd === verdict.announcedSbd ? parseSbdWatch(sbd ?? "") : null;
    const isComplete = watch !== null && watch.mailboxes.length === watch.deviceCount;
    const deviceCount = isComplete && verdict.standing === "member" ? watch.deviceCount : null;
    if (deviceCount !== watcher.deviceCount) this.disturbed(node);
    watcher.deviceCount = deviceCount;
  }

  /** True once the node's watchdog service knows that its notice names all its mailboxes. */
  isProtected(node: NodeName): boolean {
    return (this.#watchers.get(node)?.deviceCount ?? null) !== null;
  }

  /** Call when the node reads a disk through a working path. */
  reads(node: NodeName, path: string): void {
    const { readAtMs } = this.#watchers.get(node)!;
    if (!this.#isRecent(readAtMs.get(path))) this.disturbed(node);
    readAtMs.set(path, this.#queue.nowMs);
  }

  disturbed(node: NodeName): void {
    const watcher = this.#watchers.get(node);
    if (watcher !== undefined) watcher.steadySinceMs = this.#queue.nowMs;
  }

  onReset(node: NodeName): void {
    const watcher = this.#watchers.get(node);
    if (watcher === undefined || this.#queue.nowMs - watcher.steadySinceMs < this.#steadyMs) return;
    const read = [...watcher.readAtMs.values()].filter((atMs) => this.#isRecent(atMs));
    if (read.length !== watcher.deviceCount) return;
    throw new Violation(`invariant 8: the watchdog of ${node} resets it; its SBD mailbox is clear`);
  }

  #isRecent(atMs: number | undefined): boolean {
    return atMs !== undefined && this.#queue.nowMs - atMs <= this.#gapMsMax;
  }
}
