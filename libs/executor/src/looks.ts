/**
 * Runs looks: calls of an agent's monitor whose exit code goes only to the caller. They have no
 * history, no record in the store and no slot in the queues. Source: docs/adr/0052-looks.md.
 *
 * Invariants:
 * - A resource has at most one look running, and none beside another operation.
 * - No operation waits for a look, except a repeat of a recurring monitor.
 * - A look of the DC waits for no other look.
 * - A look that nobody has asked for lately does not begin.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import type { ExecutorEffect, RunOutcome } from "./effect.ts";
import { changesState } from "./history.ts";
import type { LookAnswer, Operation } from "./types.ts";

/** On a look, and visible to its agent. In a request, the value `patrol` marks the patrol's. */
export const LOOK_META = "quorate_look";
/** A request is answered after this time, even if some of its looks have not ended. */
export const LOOK_REPLY_MS = 300;

const FORGET_MS = 1_500;
const LOOKS_MAX = 4_096;
/** A run that has lasted this long frees its slot, up to a multiple of the slots. */
const HUNG = { afterMs: 1_000, factor: 4 };

export function isLook({ meta }: Pick<Operation, "meta">): boolean {
  return meta[LOOK_META] !== undefined;
}

export interface LooksOptions {
  readonly parallelMax: number;
  readonly emit: (effect: ExecutorEffect) => void;
  /** Starts the agent and returns the call id, or returns null while the resource is busy. */
  readonly begin: (operation: Operation) => number | null;
}

interface Look {
  readonly operation: Operation;
  askedAtMs: MonotonicMs;
  answer: LookAnswer | null;
}

interface LookRun {
  readonly callId: number;
  readonly look: Look;
  readonly sinceMs: MonotonicMs;
}

interface Request {
  readonly token: number;
  readonly looks: readonly Look[];
  readonly dueAtMs: MonotonicMs;
}

export class Looks {
  readonly #options: LooksOptions;
  readonly #looks = new Map<string, Look>();
  /** In the order of their first request. */
  readonly #waiting = new Set<Look>();
  readonly #runs = new Map<ResourceId, LookRun>();
  /** The resource of each run whose processes have survived its timeout, by call id. */
  readonly #lingering = new Map<number, ResourceId>();
  #requests: readonly Request[] = [];

  constructor(options: LooksOptions) {
    this.#options = options;
  }

  /** True if no tick is needed. */
  get isIdle(): boolean {
    return this.#requests.length === 0 && this.#waiting.size === 0;
  }

  isRunning(resource: ResourceId): boolean {
    return this.#runs.has(resource);
  }

  /** A repeated look, by its key and resource, joins the call that the first request has caused. */
  onRequest(token: number, operations: readonly Operation[], nowMs: MonotonicMs): void {
    this.#forget(nowMs);
    const looks = operations.flatMap((operation) => this.#admit(operation, nowMs) ?? []);
    this.#requests = [...this.#requests, { token, looks, dueAtMs: nowMs + LOOK_REPLY_MS }];
  }

  /** Call before any other operation begins. If that one changes no state, the look is repeated. */
  yieldTo({ resource, task }: Operation, nowMs: MonotonicMs): void {
    const run = this.#kill(resource);
    if (run === undefined) return;
    if (changesState(task)) run.look.answer = answerOf(run.look, null, nowMs - run.sinceMs);
    else this.#waiting.add(run.look);
  }

  /** Call for every run that has ended. */
  onEnded(callId: number, outcome: RunOutcome, isLingering: boolean, nowMs: MonotonicMs): void {
    const run = [...this.#runs.values()].find((other) => other.callId === callId);
    if (run === undefined) return;
    const { resource } = run.look.operation;
    this.#runs.delete(resource);
    if (isLingering) this.#lingering.set(callId, resource);
    const rc = outcome.status === "done" ? outcome.rc : null;
    const { disk } = outcome;
    const answer = answerOf(run.look, rc, nowMs - run.sinceMs);
    run.look.answer = disk === undefined ? answer : { ...answer, disk };
  }

  onGone(callId: number): void {
    this.#lingering.delete(callId);
  }

  /** Call at every step. Begins the looks that have a slot, and answers the requests that are due. */
  advance(mayBegin: boolean, nowMs: MonotonicMs): void {
    if (this.isIdle) return;
    if (this.#requests.length === 0) this.#forget(nowMs);
    if (mayBegin) this.#beginWaiting(nowMs);
    const isDue = ({ looks, dueAtMs }: Request): boolean =>
      dueAtMs <= nowMs || looks.every(({ answer }) => answer !== null);
    const due = this.#requests.filter(isDue);
    this.#requests = this.#requests.filter((request) => !due.includes(request));
    for (const { token, looks } of due) {
      const answers = looks.flatMap(({ answer }) => answer ?? []);
      this.#options.emit({ kind: "reply", token, reply: { kind: "looked", answers } });
    }
  }

  #admit(asked: Operation, nowMs: MonotonicMs): Look | null {
    const key = `${asked.transitionKey} ${asked.resource}`;
    if (!this.#looks.has(key)) {
      if (this.#looks.size >= LOOKS_MAX) return null;
      const look: Look = { operation: asked, askedAtMs: nowMs, answer: null };
      this.#looks.set(key, look);
      if (asked.task === "monitor" && asked.timeoutMs > 0) this.#waiting.add(look);
      else look.answer = answerOf(look, null, 0);
      const isFirst = look.answer === null && asked.meta[LOOK_META] !== "patrol";
      const run = isFirst ? this.#kill(asked.resource) : undefined;
      if (run !== undefined) run.look.answer = answerOf(run.look, null, nowMs - run.sinceMs);
    }
    const look = this.#looks.get(key)!;
    look.askedAtMs = nowMs;
    return look;
  }

  #kill(resource: ResourceId): LookRun | undefined {
    const run = this.#runs.get(resource);
    this.#runs.delete(resource);
    if (run !== undefined) this.#options.emit({ kind: "kill", callId: run.callId });
    return run;
  }

  #forget(nowMs: MonotonicMs): void {
    for (const [key, look] of this.#looks) {
      const isRunning = this.#runs.get(look.operation.resource)?.look === look;
      if (isRunning || nowMs - look.askedAtMs < FORGET_MS) continue;
      this.#looks.delete(key);
      this.#waiting.delete(look);
    }
  }

  #beginWaiting(nowMs: MonotonicMs): void {
    const { parallelMax, begin } = this.#options;
    const fresh = [...this.#runs.values()].filter(({ sinceMs }) => nowMs - sinceMs < HUNG.afterMs);
    let slots = Math.min(parallelMax - fresh.length, HUNG.factor * parallelMax - this.#runs.size);
    const stuck = new Set(this.#lingering.values());
    for (const look of this.#waiting) {
      if (slots <= 0) return;
      const { resource } = look.operation;
      if (this.#runs.has(resource)) continue;
      // Another call would only add a process that cannot be killed
      if (stuck.has(resource)) {
        look.answer = answerOf(look, null, 0);
        this.#waiting.delete(look);
        continue;
      }
      const callId = begin(look.operation);
      if (callId === null) continue;
      this.#waiting.delete(look);
      this.#runs.set(resource, { callId, look, sinceMs: nowMs });
      slots -= 1;
    }
  }
}

function answerOf({ operation }: Look, rc: number | null, elapsedMs: number): LookAnswer {
  const { transitionKey, resource } = operation;
  return { transitionKey, resource, rc, execMs: Math.max(0, Math.round(elapsedMs)) };
}
