/** Judges where a daemon is started that keeps dying soon after its start. */
import type { FailedStarts } from "./failed-starts.ts";
import { type Attempt, type Scene, companionsOf, hasRival, isAllowed, started } from "./scene.ts";

/** The deaths of one primitive on one node, since its last cleanup or the node's boot. */
interface Deaths extends Omit<Attempt, "task"> {
  startedAtMs: number;
  lastAtMs: number;
  total: number;
  /** The deaths in a row. Those that came neither soon nor late count only towards `most`. */
  least: number;
  most: number;
  /** True if `most` has ever reached the limit. */
  mayBeBanned: boolean;
}

const DEATHS_MAX = 3;
/** A death that is noticed this soon after the start continues the row. */
const SOON_MS = 20_000;
/** One that is noticed this late begins a new row. */
const LATE_MS = 45_000;
/** The DC has decided on a change within this time. */
const NOTICED_MS = 5_000;
/** The longest pause before a restart, and the restart. */
const RESTART_MS = 75_000;

export class DyingDaemons {
  readonly #failures: FailedStarts;
  #deaths: readonly Deaths[] = [];

  constructor(failures: FailedStarts) {
    this.#failures = failures;
  }

  onStarted(attempt: Attempt, nowMs: number): void {
    this.#at(attempt).startedAtMs = nowMs;
  }

  /** Call for every failed recurring monitor. */
  onDeath(attempt: Attempt, nowMs: number): void {
    const deaths = this.#at(attempt);
    if (deaths.lastAtMs > deaths.startedAtMs) return;
    const livedMs = nowMs - deaths.startedAtMs;
    deaths.lastAtMs = nowMs;
    deaths.total += 1;
    deaths.least = livedMs < SOON_MS ? deaths.least + 1 : 1;
    deaths.most = livedMs < LATE_MS ? deaths.most + 1 : 1;
    deaths.mayBeBanned ||= deaths.most >= DEATHS_MAX;
  }

  forget(matches: (place: Omit<Attempt, "task">) => boolean): void {
    this.#deaths = this.#deaths.filter((one) => !matches(one));
  }

  /** Call when an operation begins. Returns the objection, or null. */
  judge(attempt: Attempt, scene: Scene): string | null {
    if (scene.nowMs - scene.calmSinceMs < NOTICED_MS) return null;
    if (attempt.task === "demote") return this.#movedPrimary(attempt, scene);
    const { isCloned } = scene.requests.rules.primitives.get(attempt.id)!;
    if (attempt.task !== "start" || isCloned) return null;
    return this.#neededMove(attempt, scene) ?? this.#needlessMove(attempt, scene);
  }

  /** Call every second. A clone has its other instances, so no judge of outages misses this one. */
  observe(scene: Scene): string | null {
    const { nowMs, calmSinceMs, requests, policies } = scene;
    const given = this.#deaths.find(({ id, node, lastAtMs, startedAtMs }) => {
      const { isCloned, cloneMax } = requests.rules.primitives.get(id)!;
      if (!isCloned || cloneMax !== null || policies.get(id)!.optOut !== null) return false;
      if (lastAtMs <= startedAtMs || this.#failures.of(id).length > 0) return false;
      const waitedMs = nowMs - Math.max(lastAtMs, calmSinceMs);
      return waitedMs > RESTART_MS && isAllowed(started(id), node, scene);
    });
    return given === undefined ? null : `${given.id} is no longer restarted on ${given.node}`;
  }

  #neededMove(attempt: Attempt, scene: Scene): string | null {
    const { id, node } = attempt;
    const { least, startedAtMs, lastAtMs } = this.#at(attempt);
    const { threshold, restarts } = scene.policies.get(id)!;
    if (least < DEATHS_MAX || threshold !== null || !restarts) return null;
    const other = scene.nodes.find((one) => one !== node && this.#canTake(id, one, scene));
    if (other === undefined) return null;
    const hasLeft = this.#deaths.some(
      (one) => one.id === id && one.startedAtMs > Math.max(startedAtMs, lastAtMs),
    );
    const what = hasLeft ? `returns to ${node}` : `is restarted on ${node}`;
    return `${id} ${what} after ${least} deaths in a row, although ${other} can take it`;
  }

  #needlessMove({ id, node }: Attempt, scene: Scene): string | null {
    const last = this.#deaths
      .filter((one) => one.id === id)
      .toSorted((a, b) => b.startedAtMs - a.startedAtMs)[0];
    if (last === undefined || last.node === node || last.lastAtMs <= last.startedAtMs) return null;
    if (scene.calmSinceMs > last.startedAtMs || !this.#isSound(id, last.node, scene)) return null;
    const { threshold, home } = scene.policies.get(id)!;
    const what = `${id} leaves ${last.node} after ${last.total} deaths`;
    if (last.total >= (threshold ?? Infinity)) return null;
    const mayMove = threshold === null && last.mayBeBanned;
    // Without a preference, a stopped resource may be placed anywhere
    if (!mayMove) return home === last.node ? `${what}, which is too early` : null;
    const lost = companionsOf(id, scene).find((one) => !isAllowed(one, node, scene));
    return lost === undefined ? null : `${what}, although ${lost.id} cannot follow`;
  }

  #movedPrimary({ id, node }: Attempt, scene: Scene): string | null {
    if (!scene.hostsOf({ id, role: "promoted" }).includes(node)) return null;
    const user = this.#deaths.find(
      (one) =>
        one.node === node &&
        one.id !== id &&
        one.lastAtMs > one.startedAtMs &&
        one.startedAtMs > scene.calmSinceMs &&
        scene.policies.get(one.id)!.optOut === null &&
        companionsOf(one.id, scene).some((other) => other.id === id) &&
        this.#isSound(one.id, node, scene),
    );
    return user === undefined ? null : `${id} is demoted on ${node} because ${user.id} has died`;
  }

  /** True if nothing but the primitive's own deaths speaks against the node. */
  #isSound(id: string, node: string, scene: Scene): boolean {
    return companionsOf(id, scene).every(
      (one) =>
        isAllowed(one, node, scene) &&
        this.#failures.of(one.id).length === 0 &&
        (one.id === id || this.#at({ id: one.id, node }).total === 0),
    );
  }

  #canTake(id: string, node: string, scene: Scene): boolean {
    return companionsOf(id, scene).every((one) => {
      const { isCloned } = scene.requests.rules.primitives.get(one.id)!;
      if (isCloned && !scene.hostsOf(one).includes(node)) return false;
      const isBanned =
        this.#failures.on(one.id, node) !== undefined ||
        this.#failures.of(one.id).some(({ kind }) => kind === "refusal") ||
        this.#at({ id: one.id, node }).mayBeBanned;
      return !isBanned && isAllowed(one, node, scene) && !hasRival(one.id, node, scene);
    });
  }

  #at({ id, node }: Omit<Attempt, "task">): Deaths {
    const known = this.#deaths.find((one) => one.id === id && one.node === node);
    if (known !== undefined) return known;
    const counts = { total: 0, least: 0, most: 0, mayBeBanned: false };
    const deaths = { id, node, startedAtMs: -Infinity, lastAtMs: -Infinity, ...counts };
    this.#deaths = [...this.#deaths, deaths];
    return deaths;
  }
}
