/**
 * Judges how the cluster treats starts that fail and daemons that die. It sees the agents' calls
 * and their causes, and no mark that the product puts on a retry.
 */
import { GAINS } from "../copies.ts";
import { DyingDaemons } from "./dying-daemons.ts";
import { FailedStarts, type FailureKind } from "./failed-starts.ts";
import { GroundlessStops } from "./groundless-stops.ts";
import { RetryTimes } from "./retry-times.ts";
import { type Attempt, type Scene, started } from "./scene.ts";

/** `passing` is a failure of a start or promotion that keeps nothing off the node. */
export type Outcome = "ok" | "passing" | FailureKind;

export interface RetryCounts {
  retries: number;
  /** The retries that have succeeded. */
  recoveries: number;
}

/** How long the answer of a look serves, and the time until the start that follows it. */
const LOOK_SERVES_MS = 15_000;

export class RetryJudge {
  readonly counts: RetryCounts = { retries: 0, recoveries: 0 };
  readonly #failures = new FailedStarts();
  readonly #times = new RetryTimes(this.#failures);
  readonly #daemons = new DyingDaemons(this.#failures);
  readonly #stops = new GroundlessStops();
  /**
   * The copies whose last start or promotion was a retry that has not succeeded, until their stop.
   */
  readonly #retried = new Map<string, { readonly isTimed: boolean }>();
  /** The copies whose stop has failed, and whether it was that of a failed retry. */
  readonly #blocked = new Map<string, Attempt & { readonly followsRetry: boolean }>();
  readonly #askedAtMs = new Map<string, number>();
  #noStrayAtMs = 0;
  readonly #object: (text: string | null) => void;

  constructor(onObjection: (text: string) => void) {
    this.#object = (text) => (text === null ? undefined : onObjection(text));
  }

  /** Call when a look or probe begins. A successful stop is as good an answer. */
  onAsked(attempt: Attempt, nowMs: number): void {
    this.#askedAtMs.set(keyOf(attempt), nowMs);
  }

  /** Call for as long as an agent does more than a recurring monitor or a patrol. */
  onWork(nowMs: number): void {
    this.#stops.onWork(nowMs);
  }

  onBegin(attempt: Attempt, scene: Scene): void {
    this.#stops.observe(scene);
    const { id, node, task } = attempt;
    // The instance whose retried promotion has failed still runs until this stop
    const cleansUp = task === "stop" && this.#retried.has(keyOf(attempt));
    const groundless = cleansUp ? null : this.#stops.judge(attempt, scene);
    this.#object(groundless ?? this.#daemons.judge(attempt, scene));
    // A copy that was started by hand on a banned node is stopped as soon as it is probed
    if (task === "stop" && !cleansUp && scene.hostsOf(started(id)).includes(node))
      this.#failures.onRunning(id, "start");
    const failure = this.#failures.on(id, node);
    if (!(task in GAINS)) return;
    if (failure === undefined) return void this.#retried.delete(keyOf(attempt));
    this.#retried.set(keyOf(attempt), { isTimed: !failure.hasRunSince });
    if (task !== "start") return;
    this.counts.retries += 1;
    this.#object(this.#times.onRetry(failure, scene) ?? this.#blindRetry(attempt, scene));
  }

  /** Also called for a recurring monitor, and for an operation whose result is lost. */
  onEnd(attempt: Attempt, outcome: Outcome, nowMs: number): void {
    const { id, node, task } = attempt;
    const key = keyOf(attempt);
    const retry = this.#retried.get(key);
    if (outcome === "ok") return this.#onSuccess(attempt, nowMs);
    if (task === "stop") this.#blocked.set(key, { ...attempt, followsRetry: retry !== undefined });
    if (task === "monitor") this.#daemons.onDeath(attempt, nowMs);
    // A failed demotion replaces the promotion's failure in the history, and with it the ban
    if (task === "demote")
      this.#failures.forget((one) => one.id === id && one.node === node && one.task === "promote");
    if (task in GAINS && outcome !== "passing") this.#failures.onFailure(attempt, outcome, nowMs);
    if (retry === undefined) this.#stops.onGround(nowMs);
    if (retry?.isTimed !== true) this.#times.onFirstFailure(id, nowMs);
    if (task === "start") this.#daemons.forget((one) => one.id === id && one.node === node);
  }

  onCleanedUp(ids: readonly string[], where: string | null, nowMs: number): void {
    this.#stops.onGround(nowMs);
    for (const id of ids) this.#failures.refusals.delete(id);
    this.#forget(({ id, node }) => ids.includes(id) && (where ?? node) === node);
  }

  /** Call before a fence device switches a running machine off. */
  onSwitchOff(node: string): void {
    const stops = [...this.#blocked.values()].filter((one) => one.node === node);
    if (stops.length > 0 && stops.every(({ followsRetry }) => followsRetry))
      this.#object(`${node} is fenced for the stop after a failed retry of ${stops[0]!.id}`);
  }

  onPowerLoss(where: string): void {
    this.#forget(({ node }) => node === where);
    for (const key of this.#retried.keys())
      if (key.endsWith(` ${where}`)) this.#retried.delete(key);
  }

  /** Call every second. */
  observe(scene: Scene): void {
    this.#stops.observe(scene);
    if (!scene.hasStray) this.#noStrayAtMs = scene.nowMs;
    // A copy that is blocked, or was started by hand, holds up whatever is tied to it
    const calmSinceMs = this.#blocked.size > 0 || scene.hasStray ? scene.nowMs : scene.calmSinceMs;
    const waiting = { ...scene, calmSinceMs };
    this.#object(this.#times.observe(waiting) ?? this.#daemons.observe(waiting));
  }

  #onSuccess(attempt: Attempt, nowMs: number): void {
    const { id, node, task } = attempt;
    const key = keyOf(attempt);
    if (task === "stop") {
      this.#retried.delete(key);
      this.#blocked.delete(key);
      this.onAsked(attempt, nowMs);
    }
    if (task === "start") this.#daemons.onStarted(attempt, nowMs);
    // A recurring monitor shows that the cluster has adopted a copy that was started by hand
    const gained = task === "monitor" ? "start" : task;
    const role = GAINS[gained];
    if (role === undefined) return;
    this.#times.onGained({ id, role });
    this.#failures.onRunning(id, gained);
    if (this.#failures.on(id, node)?.task !== gained) return;
    this.#failures.forget((one) => one.id === id && one.node === node);
    if (this.#retried.delete(key)) this.counts.recoveries += 1;
  }

  #blindRetry(attempt: Attempt, scene: Scene): string | null {
    const { id, node } = attempt;
    const askedAtMs = this.#askedAtMs.get(keyOf(attempt)) ?? -Infinity;
    const isOld = (atMs: number): boolean =>
      scene.nowMs - Math.max(atMs, scene.calmSinceMs) > LOOK_SERVES_MS;
    if (isOld(askedAtMs)) return `${id} is tried again on ${node} without a look there`;
    const ignoresStray = scene.hasStray && isOld(this.#noStrayAtMs);
    return ignoresStray ? `${id} is tried again on ${node} although it runs by hand` : null;
  }

  #forget(matches: (place: Omit<Attempt, "task">) => boolean): void {
    this.#failures.forget(matches);
    this.#daemons.forget(matches);
    for (const [key, stop] of this.#blocked) if (matches(stop)) this.#blocked.delete(key);
  }
}

function keyOf({ id, node }: Attempt): string {
  return `${id} ${node}`;
}
