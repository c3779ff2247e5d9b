/**
 * Keeps the lists of pending-operations.ts up to date. Quick operations are never listed, so they
 * cost no log entry.
 */
import { readOperationOption } from "@quorate/cib";
import type { LogIndex, MonotonicMs, NodeName, Time } from "@quorate/core";
import { changesState } from "@quorate/executor";
import { type Command, type Replica, transientAttribute } from "@quorate/replica";
import { PENDING_ATTRIBUTE, pendingText } from "../../resource-state/pending-operations.ts";
import type { OpenOperation } from "./in-flight-operations.ts";

const SCAN_MS = 250;
const SLOW_MS = 500;
/** A value that has not been applied after this long is proposed again. */
const REPEAT_MS = 5_000;

export class PendingPublisher {
  readonly #replica: Replica;
  /** When each running operation was first seen, by transition key. */
  #seenAtMs: ReadonlyMap<string, MonotonicMs> = new Map();
  readonly #proposed = new Map<NodeName, { value: string | null; atMs: MonotonicMs }>();
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  /** The applied index at which the lists were last found empty, with no operation running. */
  #emptyAt: LogIndex | null = null;
  #count = 0;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Returns the changes to propose. `name` identifies this DC's leadership term. */
  tick(name: string, open: () => readonly OpenOperation[], { nowMs, wallMs }: Time): Command[] {
    const { cib, view, applied } = this.#replica;
    if (nowMs - this.#scannedAtMs < SCAN_MS) return [];
    this.#scannedAtMs = nowMs;
    const running = open().filter(isRecorded);
    const seen = running.map(({ operation: { transitionKey: key } }) => {
      return [key, this.#seenAtMs.get(key) ?? nowMs] as const;
    });
    this.#seenAtMs = new Map(seen);
    if (running.length === 0 && this.#emptyAt === applied) return [];
    const slow = running.filter((_, at) => nowMs - seen[at]![1] >= SLOW_MS);
    const outdated = view.members.flatMap(({ node }) => {
      const own = slow.filter((one) => one.node === node).map(({ operation }) => operation);
      const value = pendingText(own);
      return value === transientAttribute(cib, node, PENDING_ATTRIBUTE) ? [] : [{ node, value }];
    });
    this.#emptyAt = running.length + outdated.length === 0 ? applied : null;
    return outdated.flatMap(({ node, value }): Command[] => {
      const last = this.#proposed.get(node);
      if (last?.value === value && nowMs - last.atMs < REPEAT_MS) return [];
      this.#proposed.set(node, { value, atMs: nowMs });
      this.#count += 1;
      const requestId = `pending-operations/${name}/${this.#count}`;
      return [{ kind: "attribute", atMs: wallMs, requestId, node, name: PENDING_ATTRIBUTE, value }];
    });
  }
}

function isRecorded({ operation: { task, meta } }: OpenOperation): boolean {
  return changesState(task) && readOperationOption("record-pending", meta["record-pending"]);
}
