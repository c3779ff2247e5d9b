/**
 * Decides whether the cluster may have overlooked a copy or role that was made by hand. It must
 * look before a start, promotion or stop, so only a recent answer or a missed look excuses it.
 */
import { type Call, RC, meaningOf, originalName } from "./call.ts";
import { type Copy, reaches } from "./copies.ts";
import type { Role, Rules } from "./rules.ts";

/** How long an answer serves. */
const SERVES_MS = 10_000;
/** How long a recovery waits for an answer. */
export const AWAITED_MS = 2_000;
/** The time that a request and its answer spend on their way, without faults. */
const TRANSIT_MS = 300;

type Place = Pick<Call, "node" | "resource">;

interface HandMade {
  readonly atMs: number;
  /** The last answer about the copy before that time. */
  readonly answeredAtMs: number;
}

export class Looks {
  /** With faults, any answer may be late or lost. */
  readonly #hasFaults: boolean;
  #enabledAtMs = Infinity;
  /** The DC's current spell of work, which ends after `SERVES_MS` without an operation. */
  #work = { sinceMs: -Infinity, untilMs: -Infinity };
  readonly #answeredAtMs = new Map<Copy, number>();
  readonly #made = { started: new Map<Copy, HandMade>(), promoted: new Map<Copy, HandMade>() };
  /** By node and resource, when each look without an answer was sent. */
  readonly #askedAtMs = new Map<string, Map<string, number>>();
  readonly #failedAtMs = new Map<Copy, number>();
  /** When each node last missed a look, or could not be asked. */
  readonly #missedAtMs = new Map<string, number>();

  constructor(hasFaults: boolean) {
    this.#hasFaults = hasFaults;
  }

  /** False below the feature level of looks, and for work that began there. */
  get areEnabled(): boolean {
    return this.#enabledAtMs <= this.#work.sinceMs;
  }

  onEnabled(nowMs: number): void {
    this.#enabledAtMs = Math.min(this.#enabledAtMs, nowMs);
  }

  /** Call whenever the DC sends an operation, and while one is in progress. */
  onWork(nowMs: number, isUnbroken = false): void {
    const isNew = !isUnbroken && nowMs - this.#work.untilMs > SERVES_MS;
    this.#work = { sinceMs: isNew ? nowMs : this.#work.sinceMs, untilMs: nowMs };
  }

  onAsked({ node, resource }: Place, nowMs: number): void {
    this.#askedAtMs.getOrInsert(node, new Map()).set(resource, nowMs);
    if (this.#hasFaults) this.onUnreachable(node, nowMs);
  }

  onUnreachable(node: string, nowMs: number): void {
    this.#missedAtMs.set(node, nowMs);
  }

  /** Call for looks and other operations, but not for recurring monitors or patrols. */
  onEnd(call: Call, rc: number, copy: Copy, nowMs: number): void {
    this.onWork(nowMs, true);
    const hasFailed = meaningOf(call, rc) === RC.error;
    if (!hasFailed && call.task !== "notify") this.#answeredAtMs.set(copy, nowMs);
    if (call.purpose !== "look") return;
    if (hasFailed || !reaches(call, copy)) this.#failedAtMs.set(copy, nowMs);
    const asked = this.#askedAtMs.get(call.node);
    if (isOverdue(asked?.get(call.resource) ?? nowMs, nowMs)) this.onUnreachable(call.node, nowMs);
    asked?.delete(call.resource);
  }

  /** Called for a finding that does not count. */
  onAmbiguous(copy: Copy, nowMs: number): void {
    this.#failedAtMs.set(copy, nowMs);
  }

  /** Called when the copy gains or loses the role by hand. */
  onWorkByHand(copy: Copy, role: Role, nowMs: number): void {
    const answeredAtMs = this.#answeredAtMs.get(copy) ?? -Infinity;
    this.#made[role].set(copy, { atMs: nowMs, answeredAtMs });
  }

  /** True if a call that was ordered at this time must take account of the work by hand. */
  mustFind(copy: Copy, role: Role, orderedAtMs: number): boolean {
    const made = this.#made[role].get(copy);
    if (made === undefined || !this.areEnabled || made.atMs >= orderedAtMs) return false;
    if (orderedAtMs - made.answeredAtMs <= SERVES_MS + TRANSIT_MS) return false;
    // A node that has missed one look is not asked again in that recovery
    const isRecent = (atMs = -Infinity): boolean => atMs >= this.#work.sinceMs - SERVES_MS;
    const asked = [...(this.#askedAtMs.get(copy.node)?.values() ?? [])];
    return !(
      isRecent(this.#failedAtMs.get(copy)) ||
      isRecent(this.#missedAtMs.get(copy.node)) ||
      asked.some((atMs) => isRecent(atMs) && isOverdue(atMs, orderedAtMs))
    );
  }
}

/** True if a probe on the copy's node may find another resource in its place. */
export function hasTwin(copy: Copy, copies: readonly Copy[], { primitives }: Rules): boolean {
  const identity = primitives.get(copy.primitive)?.identity;
  return copies.some(
    ({ node, primitive, has, failedTask, isStray }) =>
      node === copy.node &&
      ((has.started && !isStray) || failedTask !== null) &&
      originalName(primitive) !== originalName(copy.primitive) &&
      primitives.get(primitive)?.identity === identity,
  );
}

function isOverdue(askedAtMs: number, nowMs: number): boolean {
  return nowMs - askedAtMs >= AWAITED_MS - TRANSIT_MS;
}
