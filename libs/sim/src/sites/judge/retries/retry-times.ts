/** Judges when failed starts are tried again, and when they must not be. */
import { ROLES } from "../copies.ts";
import type { Service } from "../wanted-services.ts";
import type { FailedStart, FailedStarts, FailureKind } from "./failed-starts.ts";
import { type Attempt, type Scene, fits, seconds } from "./scene.ts";

const FIRST_TRIES_MS = [10_000, 30_000, 70_000, 150_000];
const LAST_TRY_MS: Readonly<Record<FailureKind, number>> = {
  ordinary: 600_000,
  disk: 3_600_000,
  timeout: -Infinity,
  refusal: -Infinity,
};
/** Later tries are at least this far apart. */
const PAUSE_MS_MIN = 90_000;
const PAUSE_MS_MAX = 120_000;
/** How long after its time the last try may begin. */
const LATE_MS = 60_000;
/** A node's tries may count from another node's first failure, if that follows within this time. */
const SHARED_MS = 60_000;
/** The time for the looks, the other nodes of the round, and the start itself. */
const ROUND_MS = 15_000;
/** A command reaches the DC, or an order its executor, within this time. */
const NOTICED_MS = 3_000;

export class RetryTimes {
  readonly #failures: FailedStarts;
  /** By primitive, its last failure that was no timed retry, and the nodes of the tries since. */
  readonly #series = new Map<string, { readonly sinceMs: number; readonly tries: string[] }>();
  /** By service and node, since when nothing but a failed start has kept it from running there. */
  #freeSinceMs = new Map<string, number>();

  constructor(failures: FailedStarts) {
    this.#failures = failures;
  }

  onFirstFailure(id: string, nowMs: number): void {
    this.#series.set(id, { sinceMs: nowMs, tries: [] });
  }

  /** A daemon may die again before the next sample. */
  onGained({ id, role }: Service): void {
    for (const key of this.#freeSinceMs.keys())
      if (key.startsWith(`${id} ${role} `)) this.#freeSinceMs.delete(key);
  }

  /** Call when a start begins on a node that has this failure. Returns the objection, or null. */
  onRetry(failure: FailedStart, scene: Scene): string | null {
    const { id, node, kind, firstAtMs, hasRunSince } = failure;
    const what = `${id} is tried again on ${node}`;
    const reason = this.#whyNever({ id, node }, scene);
    if (reason !== null) return `${what}, in spite of ${reason}`;
    const { isManaged } = scene.requests.rules.primitives.get(id)!;
    if (!isManaged && scene.nowMs - scene.calmSinceMs > NOTICED_MS)
      return `${what}, although it is unmanaged`;
    if (hasRunSince) return null;
    const { sinceMs, tries } = this.#series.get(id)!;
    const elapsedMs = scene.nowMs - sinceMs;
    const after = `${seconds(scene.nowMs - firstAtMs)} after its failure`;
    const lastAtMs = Math.min(sinceMs, firstAtMs + SHARED_MS) + LAST_TRY_MS[kind];
    if (scene.nowMs > lastAtMs + LATE_MS + NOTICED_MS)
      return `${what} ${after}, when the last try is over`;
    tries.push(node);
    const count = tries.filter((one) => one === node).length;
    // One try may be left over from the series before
    return count > dueTries(elapsedMs) + 1 ? `${what} too often: ${count} times ${after}` : null;
  }

  /** Call every second. Returns the objection to an outage that should have ended, or null. */
  observe(scene: Scene): string | null {
    const { nowMs, calmSinceMs, requests, nodes } = scene;
    const before = this.#freeSinceMs;
    this.#freeSinceMs = new Map();
    const down = [...requests.rules.primitives.values()]
      .flatMap(({ id, most }) => ROLES.flatMap((role) => (most[role] > 0 ? { id, role } : [])))
      .filter((service) => scene.hostsOf(service).length === 0);
    for (const service of down)
      for (const node of nodes.filter((one) => this.#isFree(service, one, scene))) {
        const key = `${service.id} ${service.role} ${node}`;
        const sinceMs = Math.max(before.get(key) ?? nowMs, calmSinceMs);
        this.#freeSinceMs.set(key, sinceMs);
        if (nowMs - sinceMs <= PAUSE_MS_MAX + ROUND_MS) continue;
        if (sinceMs > this.#promisedUntilMs(service.id, node) - NOTICED_MS) continue;
        const what = `${service.id} is ${service.role} nowhere`;
        return `${what}, although it could have been on ${node} for ${seconds(nowMs - sinceMs)}`;
      }
    return null;
  }

  #isFree(service: Service, node: string, scene: Scene): boolean {
    const { id } = service;
    if (scene.wouldFail(id, node) || !fits(service, node, scene)) return false;
    const { restarts, threshold } = scene.policies.get(id)!;
    // The judge of outages demands what these settings leave
    if (!restarts || threshold !== null) return false;
    const isRefused = this.#failures.of(id).some(({ kind }) => kind === "refusal");
    return !isRefused && this.#whyNever({ id, node }, scene) === null;
  }

  #whyNever({ id, node }: Omit<Attempt, "task">, { policies }: Scene): string | null {
    const failure = this.#failures.on(id, node);
    if (failure === undefined) return null;
    const refusing = failure.kind === "refusal" ? node : this.#failures.refusals.get(id);
    if (refusing !== undefined) return `its refusal on ${refusing}`;
    return failure.kind === "timeout" ? "its timeout" : policies.get(id)!.optOut;
  }

  /** Returns the last time at which the end of a cause must still be followed by a try. */
  #promisedUntilMs(id: string, node: string): number {
    const failure = this.#failures.on(id, node);
    if (failure === undefined || failure.hasRunSince) return Infinity;
    return failure.firstAtMs + LAST_TRY_MS[failure.kind];
  }
}

function dueTries(elapsedMs: number): number {
  const later = Math.floor(Math.max(0, elapsedMs - FIRST_TRIES_MS.at(-1)!) / PAUSE_MS_MIN);
  return FIRST_TRIES_MS.filter((atMs) => atMs <= elapsedMs).length + later;
}
