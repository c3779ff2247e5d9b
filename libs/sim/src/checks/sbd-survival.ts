/**
 * Invariant 8 for SBD: a node that keeps reading the mailboxes in its notice is not reset by its
 * watchdog, even without quorum. A node stops reading once it knows that it is being fenced.
 */
import { parseSbdWatch } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { WatchdogNoticeRequest, WatchdogVerdict } from "@quorate/watchdog";
import type { EventQueue } from "../world/event-queue.ts";
import { Violation } from "./violation.ts";

/** A longer pause between two reads of a disk means that the watchdog service was held up. */
const GAP_MS_MAX = 300;
/** Longer than the time from the last feeding to the reset. */
const STEADY_MS = 2_500;

interface Watcher {
  /** The number of devices, if the node knows that its notice names them all. Otherwise null. */
  deviceCount: number | null;
  steadySinceMs: number;
  readonly readAtMs: Map<string, number>;
}

export class SbdSurvival {
  readonly #queue: EventQueue;
  readonly #watchers = new Map<NodeName, Watcher>();

  constructor(queue: EventQueue) {
    this.#queue = queue;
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
    if (watcher === undefined || this.#queue.nowMs - watcher.steadySinceMs < STEADY_MS) return;
    const read = [...watcher.readAtMs.values()].filter((atMs) => this.#isRecent(atMs));
    if (read.length !== watcher.deviceCount) return;
    throw new Violation(`invariant 8: the watchdog of ${node} resets it; its SBD mailbox is clear`);
  }

  #isRecent(atMs: number | undefined): boolean {
    return atMs !== undefined && this.#queue.nowMs - atMs <= GAP_MS_MAX;
  }
}
