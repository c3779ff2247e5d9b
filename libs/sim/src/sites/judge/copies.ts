/** The state of each resource on each node, as far as the agents' calls and the power show it. */
import { CANNOT_RUN, type Call, RC, isOtherName, isProbe, meaningOf, primitiveOf } from "./call.ts";
import type { Role } from "./rules.ts";

export interface Copy {
  readonly node: string;
  readonly resource: string;
  readonly primitive: string;
  /** True from the beginning of a start or promotion until a call shows that the role is gone. */
  readonly has: Record<Role, boolean>;
  /** Where it runs on its node. Empty if any call can show that it is gone. */
  readonly places: Set<string>;
  /** When it last gained each role. */
  readonly gainedAtMs: Record<Role, number>;
  /**
   * A call that was ordered before this time may rely on the role. It is infinite after a successful
   * start or promotion, and finite after a loss of which the DC has yet to learn.
   */
  readonly servesUntilMs: Record<Role, number>;
  /** For a role that was taken by hand, the time from which the cluster knows it without a look. */
  readonly visibleFromMs: Record<Role, number>;
  /** True from manual work on a member until the end of the maintenance. */
  isInMaintenance: boolean;
  /** True if it was started by hand while its primitive was unmanaged, and the cluster looks. */
  outlastsMembership: boolean;
  /** True if it was started by hand without regard to the cluster, and no look has found it. */
  isUnannounced: boolean;
  /** True if it was promoted by hand, and no probe has found that since. */
  isPromotedByHand: boolean;
  /** True if it was taken to its place by hand, and no call has found it there. */
  isRemounted: boolean;
  /** True if it has got its place or role by hand. */
  isTakenByHand: boolean;
  /** The role that was ended by hand. As after a crash, `has` changes when a call shows it. */
  endedByHand: Role | null;
  /** True while its node is out of the cluster, so that nothing can stop it. */
  isStranded: boolean;
  /** True if it was started by hand or forgotten on request, and no call has found it since. */
  isStray: boolean;
  /** True for a stray copy that was forgotten on request, or whose probe exited with 2, 5 or 6. */
  isHidden: boolean;
  /** True if a probe has found it, and it has since been stopped under its other name. */
  isPhantom: boolean;
  /** The last task that has failed since the last successful stop. */
  failedTask: string | null;
  /**
   * The role that it had at a recurring monitor's 7, until it is stopped, probed or found running.
   */
  crashedAs: Role | null;
  /** True from a failed probe until a later call shows its state. */
  hasFailedProbe: boolean;
  /** The number of its recurring monitors and promotions that have failed. */
  failures: number;
  /** True if it is active, and its last probe has exited with 2, 5 or 6. Its stop would fail. */
  isUnconfirmed: boolean;
  /** True from a migration to another node until the stop that completes it. */
  hasMigrated: boolean;
  /** The call in progress, unless that is a recurring monitor. */
  busyWith: Call | null;
  /** When the recurring monitor that is in progress began. */
  monitoringSinceMs: number | null;
  /** When the look that is in progress began. */
  lookingSinceMs: number | null;
  /** When each recurring monitor last began, by its interval. */
  readonly monitoredAtMs: Map<number, number>;
  /** When each task last ended, not counting recurring monitors. */
  readonly endedAtMs: Map<string, number>;
}

export const ROLES: readonly Role[] = ["started", "promoted"];
/** The role that a task brings about, and the one that it ends. */
export const GAINS: Readonly<Record<string, Role>> = { start: "started", promote: "promoted" };
export const ENDS: Readonly<Record<string, Role>> = { stop: "started", demote: "promoted" };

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
      places: new Set(),
      gainedAtMs: { started: -Infinity, promoted: -Infinity },
      visibleFromMs: { started: -Infinity, promoted: -Infinity },
      isInMaintenance: false,
      outlastsMembership: false,
      isUnannounced: false,
      isPromotedByHand: false,
      isRemounted: false,
      isTakenByHand: false,
      endedByHand: null,
      isStranded: false,
      isStray: false,
      isHidden: false,
      isPhantom: false,
      failedTask: null,
      crashedAs: null,
      hasFailedProbe: false,
      failures: 0,
      isUnconfirmed: false,
      hasMigrated: false,
      busyWith: null,
      monitoringSinceMs: null,
      lookingSinceMs: null,
      monitoredAtMs: new Map(),
      endedAtMs: new Map(),
    };
    this.#copies.set(key, copy);
    return copy;
  }

  onBegin(call: Call, nowMs: number): void {
    const { task, intervalMs, orderedAtMs, place, isRejected } = call;
    const copy = this.of(call);
    copy.busyWith = intervalMs > 0 ? null : call;
    copy.monitoringSinceMs = intervalMs > 0 ? nowMs : null;
    if (intervalMs > 0 && reaches(call, copy)) copy.monitoredAtMs.set(intervalMs, nowMs);
    if (intervalMs > 0) return;
    if (isProbe(call) && orderedAtMs !== null) reveal(copy, nowMs);
    if (task !== "notify") copy.monitoredAtMs.clear();
    if (task === "start" && !isRejected) launch(copy, place, nowMs);
    if (!reaches(call, copy)) return;
    copy.isPhantom = false;
    if (task === "promote") {
      if (!copy.has.promoted) copy.gainedAtMs.promoted = nowMs;
      copy.has.promoted = true;
      copy.endedByHand = null;
    }
    if (task in ENDS) {
      const untilMs = orderedAtMs === null ? nowMs + this.#noticedMs : -Infinity;
      endService(copy, task === "stop" ? ROLES : ["promoted"], untilMs);
    }
  }

  onEnd(call: Call, exitCode: number, nowMs: number): void {
    const rc = meaningOf(call, exitCode);
    const { task, intervalMs, resource, target, place } = call;
    const copy = this.of(call);
    copy.busyWith = null;
    copy.monitoringSinceMs = null;
    if (intervalMs === 0) {
      copy.endedAtMs.set(task, nowMs);
      const hasLooked = reaches(call, copy) && !(task === "monitor" && CANNOT_RUN.has(exitCode));
      copy.isStray &&= !hasLooked;
      copy.isHidden = copy.isStray && (copy.isHidden || CANNOT_RUN.has(exitCode));
    }
    if (task === "notify") return;
    if (intervalMs === 0)
      copy.hasFailedProbe = rc === RC.error && (isProbe(call) || copy.hasFailedProbe);
    if (intervalMs > 0 && rc === RC.notRunning && reaches(call, copy))
      copy.crashedAs ??= copy.has.promoted ? "promoted" : "started";
    else if (task !== "demote" && !(intervalMs > 0 && rc === RC.error)) copy.crashedAs = null;
    if (intervalMs > 0 && (rc === RC.error || (rc === RC.notRunning && copy.has.started)))
      copy.failures += 1;
    if (task === "promote" && rc !== RC.ok) copy.failures += 1;
    if (intervalMs === 0)
      copy.isUnconfirmed = copy.has.started && task === "monitor" && CANNOT_RUN.has(exitCode);
    if (isProbe(call) && copy.isPromotedByHand) {
      if (rc === RC.error) copy.visibleFromMs.promoted = Infinity;
      copy.isPromotedByHand = rc !== RC.promoted;
    }
    const isGone = rc === RC.notRunning || (task === "stop" && rc === RC.ok);
    if (!reaches(call, copy) || (isGone && copy.places.size > 1)) {
      if (isGone) copy.places.delete(place);
      if (rc === RC.error) copy.failedTask = task;
      else if (rc === RC.notRunning && !isProbe(call)) copy.failedTask ??= task;
      return;
    }
    if (rc === RC.error) copy.failedTask = task;
    else if (rc === RC.notRunning) {
      if (task !== "monitor") copy.failedTask = task;
      else if (copy.has.started) copy.failedTask ??= task;
      // With `on-fail=ignore` the cluster continues to rely on the resource
      lose(copy, intervalMs > 0 ? Infinity : nowMs + this.#noticedMs);
    } else if (task === "stop") {
      this.#stopOtherName(copy, call);
      lose(copy, Infinity);
      copy.failedTask = null;
    } else if (task === "demote") demote(copy);
    else if (task === "migrate_to") {
      lose(copy, Infinity);
      copy.hasMigrated = true;
      launch(this.of({ node: target!, resource }), place, nowMs);
    } else {
      if (task === "monitor" && rc === RC.ok && copy.has.promoted) {
        demote(copy);
        copy.failedTask ??= task;
      }
      if (task === "monitor") this.#adoptStray(copy);
      // The work by hand may be younger than the call
      copy.isStray = false;
      const showsRole = intervalMs === 0 && rc === RC.promoted;
      reveal(copy, nowMs + this.#noticedMs, showsRole ? ROLES : ["started"]);
      // A start at the previous place has not found the copy that was taken away from there
      copy.isRemounted &&= copy.places.size > 1;
      copy.servesUntilMs.started = Infinity;
      if (task === "promote" || rc === RC.promoted) copy.servesUntilMs.promoted = Infinity;
    }
  }

  /** Called instead of `onEnd` for a failed probe after which the copy counts as absent. */
  onFruitlessProbe(call: Call, nowMs: number): void {
    const copy = this.of(call);
    copy.busyWith = null;
    copy.endedAtMs.set(call.task, nowMs);
    copy.isHidden = copy.isStray;
  }

  /** Called when a look finds the copy active. Only a later operation shows that it is adopted. */
  onFound(call: Call, exitCode: number, nowMs: number): void {
    const copy = this.of(call);
    if (!copy.has.started || !reaches(call, copy)) return;
    const isPromoted = meaningOf(call, exitCode) === RC.promoted;
    const roles = isPromoted ? ROLES : (["started"] as const);
    reveal(copy, nowMs + this.#noticedMs, roles);
    copy.isUnannounced = false;
    copy.isHidden = false;
    for (const role of roles) copy.servesUntilMs[role] = Infinity;
    if (!isPromoted && copy.has.promoted) demote(copy);
  }

  /** Called when a look finds no copy. No other call would show that a stray one has crashed. */
  onNotFound(call: Call): void {
    const copy = this.of(call);
    const isOlder = copy.gainedAtMs.started < (copy.lookingSinceMs ?? -Infinity);
    if (copy.isStray && isOlder && reaches(call, copy)) lose(copy, -Infinity);
  }

  /** Also called when a copy is taken to another place. */
  onStartByHand(copy: Copy, place: string, nowMs: number): void {
    // After a crash or a stop by hand, the cluster still expects the copy
    const isExpected = copy.has.started && !copy.isStray;
    copy.isRemounted ||= isExpected && !copy.places.has(place);
    copy.places.clear();
    launch(copy, place, nowMs);
    copy.isTakenByHand = true;
    if (isExpected) return;
    copy.visibleFromMs.started = Infinity;
    copy.isStray = true;
  }

  onPromotionByHand(copy: Copy): void {
    copy.endedByHand = null;
    copy.isTakenByHand = true;
    if (copy.has.promoted) return;
    copy.has.promoted = true;
    copy.isPromotedByHand = true;
    copy.visibleFromMs.promoted = Infinity;
  }

  onEndByHand(copy: Copy, role: Role): void {
    // The cluster expects a role that it has found
    if (copy.isPromotedByHand && copy.visibleFromMs.promoted === Infinity) demote(copy);
    copy.isPromotedByHand = false;
    copy.endedByHand = role;
    if (role === "promoted") return;
    if (copy.isRemounted) copy.places.clear();
    copy.isRemounted = false;
    if (copy.isStray && copy.servesUntilMs.started !== Infinity) lose(copy, -Infinity);
    else copy.isStray = false;
  }

  /** Called when the cluster stops asking a node. What it has not found there, it cannot know. */
  onAbsent(node: string): void {
    for (const copy of this.all.filter((one) => one.node === node)) {
      if (copy.isStray && copy.outlastsMembership) continue;
      copy.isInMaintenance = false;
      if (copy.isStray) copy.visibleFromMs.started = Infinity;
      if (copy.isPromotedByHand) copy.visibleFromMs.promoted = Infinity;
    }
  }

  /** Lets the stranded copies of a node run on, on a machine that the cluster does not know. */
  onMachineReplaced(node: string, oldMachine: string): void {
    for (const copy of this.all.filter((one) => one.node === node && one.isStranded)) {
      const old = { ...structuredClone(copy), node: oldMachine };
      if (copy.has.started) this.#copies.set(`${oldMachine} ${copy.resource}`, old);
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
      copy.lookingSinceMs = null;
      copy.failedTask = null;
      copy.crashedAs = null;
      copy.isStranded = false;
    }
  }

  /** The cluster knows a stray copy only by the name under which it has found that copy. */
  #adoptStray({ node, resource, has, places }: Copy): void {
    if (has.started) return;
    const other = this.all.find((one) => one.node === node && isOtherName(one.resource, resource));
    if (other?.isStray !== true) return;
    Object.assign(has, other.has);
    for (const place of other.places) places.add(place);
    lose(other, -Infinity);
  }

  /** Both names of a renamed resource act on one copy. */
  #stopOtherName({ node, resource, has }: Copy, call: Call): void {
    const other = this.all.find((one) => one.node === node && isOtherName(one.resource, resource));
    if (other === undefined || !reaches(call, other)) return;
    const isPhantom = has.started && other.servesUntilMs.started === Infinity;
    if (!isPhantom && !other.has.started) return;
    lose(other, -Infinity);
    other.isPhantom = isPhantom;
  }
}

/** False if the agent rejects the call, or looks at a place at which the copy does not run. */
export function reaches({ place, isRejected }: Call, { places }: Copy): boolean {
  return !isRejected && (places.size === 0 || places.has(place));
}

/** Notes that the cluster can now ask about the roles that the copy has got by hand. */
export function reveal(copy: Copy, atMs: number, roles: typeof ROLES = ROLES): void {
  copy.isInMaintenance = false;
  for (const role of roles) copy.visibleFromMs[role] = Math.min(copy.visibleFromMs[role], atMs);
}

function demote(copy: Copy): void {
  copy.has.promoted = false;
  copy.isPromotedByHand = false;
  copy.visibleFromMs.promoted = -Infinity;
}

function launch(copy: Copy, place: string, nowMs: number): void {
  if (!copy.has.started) copy.gainedAtMs.started = nowMs;
  copy.has.started = true;
  copy.places.add(place);
  if (copy.endedByHand === "started") copy.endedByHand = null;
}

function lose(copy: Copy, servesUntilMs: number): void {
  copy.isUnconfirmed = false;
  copy.places.clear();
  copy.isInMaintenance = false;
  copy.outlastsMembership = false;
  copy.isUnannounced = false;
  copy.isPromotedByHand = false;
  copy.isRemounted = false;
  copy.isTakenByHand = false;
  copy.endedByHand = null;
  for (const role of ROLES) copy.has[role] = false;
  copy.hasMigrated = false;
  copy.isStray = false;
  copy.isHidden = false;
  copy.isPhantom = false;
  for (const role of ROLES) copy.visibleFromMs[role] = -Infinity;
  endService(copy, ROLES, servesUntilMs);
}

function endService({ servesUntilMs }: Copy, roles: readonly Role[], atMs: number): void {
  for (const role of roles) servesUntilMs[role] = Math.min(servesUntilMs[role], atMs);
}
