/** The state of each resource on each node, as far as the agents' calls and the power show it. */
import { type Call, RC, isOtherName, meaningOf, primitiveOf } from "./call.ts";
import type { Role } from "./rules.ts";

export interface Copy {
  readonly node: string;
  readonly resource: string;
  readonly primitive: string;
  /** True from the beginning of a start or promotion until a call shows that the role is gone. */
  readonly has: Record<Role, boolean>;
  /**
   * A call that was ordered before this time may rely on the role. It is infinite after a successful
   * start or promotion, and finite after a loss of which the DC has yet to learn.
   */
  readonly servesUntilMs: Record<Role, number>;
  /** For a copy that was started by hand, the time from which the cluster could ask about it. */
  visibleFromMs: number;
  /** True if it was started by hand or forgotten on request, and no call has found it since. */
  isStray: boolean;
  /** True for a stray copy that was forgotten on request, or whose probe exited with 2, 5 or 6. */
  isHidden: boolean;
  /** True if a probe has found it, and it has since been stopped under its other name. */
  isPhantom: boolean;
  /** The last task that has failed since the last successful stop. */
  failedTask: string | null;
  /** True if its last probe has failed, so that nobody knows whether it runs. */
  isInDoubt: boolean;
  /** True if it is active, and its last probe has exited with 2 or 5. Its stop would fail. */
  isUnconfirmed: boolean;
  /** True from a migration to another node until the stop that completes it. */
  hasMigrated: boolean;
  /** The call in progress, unless that is a recurring monitor. */
  busyWith: Call | null;
  /** When the recurring monitor that is in progress began. */
  monitoringSinceMs: number | null;
  /** When each recurring monitor last began, by its interval. */
  readonly monitoredAtMs: Map<number, number>;
  /** When each task last ended, not counting recurring monitors. */
  readonly endedAtMs: Map<string, number>;
}

export const ROLES: readonly Role[] = ["started", "promoted"];
/** The role that a task brings about, and the one that it ends. */
export const GAINS: Readonly<Record<string, Role>> = { start: "started", promote: "promoted" };
export const ENDS: Readonly<Record<string, Role>> = { stop: "started", demote: "promoted" };

/** The codes with which an agent says that the resource cannot run on its node. */
const CANNOT_RUN: ReadonlySet<number> = new Set([2, 5, 6]);

export class Copies {
  readonly #copies = new Map<string, Copy>();
  readonly #noticedMs: number;

  /** `noticedMs` is the longest time until the DC learns of a loss. */
  constructor(noticedMs: number) {
    this.#noticedMs = noticedMs;
  }

  get all(): readonly Copy[] {
    return [...this.#copies.values()];
  }

  of({ node, resource }: Pick<Call, "node" | "resource">): Copy {
    const key = `${node} ${resource}`;
    const copy = this.#copies.get(key) ?? {
      node,
      resource,
      primitive: primitiveOf(resource),
      has: { started: false, promoted: false },
      servesUntilMs: { started: -Infinity, promoted: -Infinity },
      visibleFromMs: -Infinity,
      isStray: false,
      isHidden: false,
      isPhantom: false,
      failedTask: null,
      isInDoubt: false,
      isUnconfirmed: false,

      hasMigrated: false,
      busyWith: null,
      monitoringSinceMs: null,
      monitoredAtMs: new Map(),
      endedAtMs: new Map(),
    };
    this.#copies.set(key, copy);
    return copy;
  }

  onBegin(call: Call, nowMs: number): void {
    const { node, task, intervalMs, orderedAtMs } = call;
    const copy = this.of(call);
    copy.busyWith = intervalMs > 0 ? null : call;
    copy.monitoringSinceMs = intervalMs > 0 ? nowMs : null;
    if (intervalMs > 0) return void copy.monitoredAtMs.set(intervalMs, nowMs);
    for (const other of this.#copies.values())
      if (other.node === node && orderedAtMs !== null)
        other.visibleFromMs = Math.min(other.visibleFromMs, nowMs);
    copy.isPhantom = false;
    if (task in GAINS) copy.has[GAINS[task]!] = true;
    if (task in ENDS) {
      const untilMs = orderedAtMs === null ? nowMs + this.#noticedMs : -Infinity;
      endService(copy, task === "stop" ? ROLES : ["promoted"], untilMs);
    }
    if (task !== "notify") copy.monitoredAtMs.clear();
  }

  onEnd(call: Call, exitCode: number, nowMs: number): void {
    const rc = meaningOf(call, exitCode);
    const { task, intervalMs, resource, target } = call;
    const copy = this.of(call);
    copy.busyWith = null;
    copy.monitoringSinceMs = null;
    if (intervalMs === 0) {
      copy.endedAtMs.set(task, nowMs);
      copy.isStray &&= task === "monitor" && CANNOT_RUN.has(exitCode);
      copy.isHidden = copy.isStray;
    }
    if (task === "notify") return;
    if (intervalMs === 0)
      copy.isUnconfirmed = copy.has.started && task === "monitor" && [2, 5].includes(exitCode);

    copy.isInDoubt =
      task === "monitor" && intervalMs === 0 && rc === RC.error && !CANNOT_RUN.has(exitCode);
    if (rc === RC.error) copy.failedTask = task;
    else if (rc === RC.notRunning) {
      if (task !== "monitor") copy.failedTask = task;
      else if (copy.has.started) copy.failedTask ??= task;
      // With `on-fail=ignore` the cluster continues to rely on the resource
      lose(copy, intervalMs > 0 ? Infinity : nowMs + this.#noticedMs);
    } else if (task === "stop") {
      this.#stopOtherName(copy);
      lose(copy, Infinity);
      copy.failedTask = null;
    } else if (task === "demote") copy.has.promoted = false;
    else if (task === "migrate_to") {
      lose(copy, Infinity);
      copy.hasMigrated = true;
      this.of({ node: target!, resource }).has.started = true;
    } else {
      if (task === "monitor" && rc === RC.ok && copy.has.promoted) {
        copy.has.promoted = false;
        copy.failedTask ??= task;
      }
      if (task === "monitor") this.#adoptStray(copy);
      copy.servesUntilMs.started = Infinity;
      if (task === "promote" || rc === RC.promoted) copy.servesUntilMs.promoted = Infinity;
    }
  }

  onSeenStopped(node: string, id: string): void {
    for (const copy of this.all.filter((one) => one.node === node && one.primitive === id))
      lose(copy, Infinity);
  }

  onPowerLoss(node: string, nowMs: number): void {
    for (const copy of this.all.filter((one) => one.node === node)) {
      lose(copy, nowMs + this.#noticedMs);
      copy.busyWith = null;
      copy.monitoringSinceMs = null;
      copy.failedTask = null;
    }
  }

  /** The cluster knows a stray copy only by the name under which it has found that copy. */
  #adoptStray({ node, resource, has }: Copy): void {
    if (has.started) return;
    const other = this.all.find((one) => one.node === node && isOtherName(one.resource, resource));
    if (other?.isStray !== true) return;
    Object.assign(has, other.has);
    lose(other, -Infinity);
  }

  /** Both names of a renamed resource act on one copy. */
  #stopOtherName({ node, resource, has }: Copy): void {
    const other = this.all.find((one) => one.node === node && isOtherName(one.resource, resource));
    if (other === undefined) return;
    const isPhantom = has.started && other.servesUntilMs.started === Infinity;
    if (!isPhantom && !other.has.started) return;
    lose(other, -Infinity);
    other.isPhantom = isPhantom;
  }
}

function lose(copy: Copy, servesUntilMs: number): void {
  copy.isInDoubt = false;
  copy.isUnconfirmed = false;

  for (const role of ROLES) copy.has[role] = false;
  copy.hasMigrated = false;
  copy.isStray = false;
  copy.isHidden = false;
  copy.isPhantom = false;
  copy.visibleFromMs = -Infinity;
  endService(copy, ROLES, servesUntilMs);
}

function endService({ servesUntilMs }: Copy, roles: readonly Role[], atMs: number): void {
  for (const role of roles) servesUntilMs[role] = Math.min(servesUntilMs[role], atMs);
}
