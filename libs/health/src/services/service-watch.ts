/**
 * On the DC, follows the shortfalls of the last decision. One that actions may still end becomes a
 * finding once the work that it waits for has had its time, and only if the service is really down.
 * Until then it is listed as recovering.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { ClusterState, Decision } from "@quorate/scheduler";
import { type Finding, type Recorded, conditionKey } from "../condition.ts";
import { rootCauses, shortfallFinding } from "../rules/service.ts";
import type { Shortfall } from "./shortfall.ts";
import { isPrimary, servingInstances } from "./affected-primitives.ts";
import { judgeServices } from "./judge-services.ts";
import { StateReading } from "./state-reading.ts";
import { finding } from "../finding.ts";

export interface ServiceOutlook {
  readonly shortfalls: readonly Shortfall[];
  /** The time that the decision's actions may take, one after another. */
  readonly workMs: number;
}

/** `isRelevant` selects the primitives whose operations count as work. Default: all. */
export type ProgressQuery = (isRelevant?: (primitive: string) => boolean) => DcProgress;

export interface DcProgress {
  /** `working`: an operation or a fencing is in progress. `held`: actions wait, and none runs. */
  readonly state: "working" | "held" | "idle";
  /** A silent node whose pause is announced, or which a drill has switched off. */
  readonly paused: NodeName | null;
  /** Returns the top-level resources that wait for the work in progress. */
  readonly awaiting?: () => ReadonlySet<string>;
}

interface Wait {
  sinceMs: MonotonicMs;
  /** When the DC last did something that may end the shortfall. */
  workedAtMs: MonotonicMs;
  readonly workMs: number;
}

/** Longer than the usual damping of an attribute, such as that of a ping resource. */
const STANDSTILL_MS = 10_000;
/** An announced pause will not end soon. */
const PAUSED_STANDSTILL_MS = 2_000;
/** Added to `workMs`. Work that keeps repeating delays an alarm for no longer than that sum. */
const WORK_MARGIN_MS = 60_000;
/** A cluster that starts may have thousands of such services, and the list is replicated. */
const RECOVERING_MAX = 10;

export function serviceOutlook(decision: Decision): ServiceOutlook {
  const [{ graph }, shortfalls] = [decision, judgeServices(decision)];
  return { shortfalls, workMs: graph.actions.reduce((sum, one) => sum + one.timeoutMs, 0) };
}

export class ServiceWatch {
  /** Its owner calls `advance` while it is being renewed. */
  readonly reading: StateReading;
  #shortfalls: readonly Shortfall[] = [];
  /** Problems that the cluster repairs within moments, so that the next decision may lack them. */
  #momentary: readonly Shortfall[] = [];
  /** By resource, for the shortfalls that await actions. */
  #waits = new Map<string | null, Wait>();
  /** Only the first decision may know the time that a starting agent needs. */
  #extraMs = new Map<string, number | undefined>();
  #hasResumed = false;
  #recovering: readonly Recorded[] = [];

  /** `inputOf` returns the scheduler's input. */
  constructor(...source: ConstructorParameters<typeof StateReading>) {
    this.reading = new StateReading(...source);
  }

  /** The services whose alarm was delayed by work, at the last call of `findings`. */
  get recovering(): readonly Recorded[] {
    return this.#recovering;
  }

  onDecision({ shortfalls, workMs }: ServiceOutlook, nowMs: MonotonicMs): void {
    this.reading.forget();
    // No further decision may follow a planned promotion, so the start's time ends here
    const unplanned = shortfalls.filter(({ awaits }) => awaits?.isPlanned !== true);
    this.#extraMs = new Map(
      unplanned.map((one) => [keyOf(one), this.#extraMs.get(keyOf(one)) ?? one.extraMs]),
    );
    this.#shortfalls = shortfalls.map((one) => ({
      ...one,
      extraMs: this.#extraMs.get(keyOf(one)),
    }));
    const momentary = shortfalls.filter(({ name }) => name === "resource-multiple-active");
    if (momentary.length > 0) this.#momentary = momentary;
    const awaited = this.#shortfalls.filter((one) => one.awaits !== undefined || awaitsScore(one));
    this.#waits = new Map(
      awaited.map(({ resource, extraMs = 0 }) => {
        const {
          sinceMs = nowMs,
          workedAtMs = nowMs,
          workMs: earlierMs = 0,
        } = this.#waits.get(resource) ?? {};
        return [resource, { sinceMs, workedAtMs, workMs: Math.max(workMs + extraMs, earlierMs) }];
      }),
    );
  }

  /** Call every second. An outage that is in `announced` continues until the service is back. */
  findings(
    replica: Replica,
    time: Time,
    dc: { readonly progress: ProgressQuery; readonly announced: readonly Recorded[] },
  ): readonly Finding[] {
    const { nowMs } = time;
    const { state = "idle", paused = null, awaiting } = this.#waits.size === 0 ? {} : dc.progress();
    if (awaiting !== undefined) this.#noteWork(awaiting(), dc.progress, nowMs);
    if (!this.#hasResumed) this.#resume(dc.announced, time);
    const standstillMs = paused === null ? STANDSTILL_MS : PAUSED_STANDSTILL_MS;
    const open = new Map(dc.announced.map((one) => [conditionKey(one), one]));
    const alarmed = new Set(
      dc.announced.flatMap(({ severity, resource }) => (severity === "critical" ? resource : [])),
    );
    const current: Shortfall[] = [...this.#momentary];
    const early = new Set<Shortfall>();
    const recovering: Recorded[] = [];
    for (const one of this.#shortfalls) {
      const { resource, awaits } = one;
      const wait = this.#waits.get(resource);
      if (awaits === undefined) current.push(one);
      if (wait === undefined || one.needs === undefined) continue;
      const lastedMs = nowMs - wait.sinceMs;
      const isListed =
        lastedMs >= STANDSTILL_MS && !alarmed.has(resource) && recovering.length < RECOVERING_MAX;
      if (awaits === undefined) wait.workedAtMs = nowMs;
      else {
        const isDue =
          nowMs - Math.max(wait.sinceMs, wait.workedAtMs) >= standstillMs ||
          lastedMs >= wait.workMs + WORK_MARGIN_MS ||
          (alarmed.has(resource) && open.has(conditionKey(shortfallFinding(one, paused))));
        const mayBeOld = state !== "idle" && (isDue || isListed);
        const recent = mayBeOld ? this.reading.recent(replica, time) : null;
        const isServing =
          (recent !== null && serves(one, recent)) ||
          ((isDue || state === "idle") && serves(one, this.reading.current(replica, time)));
        if (isServing) {
          wait.sinceMs = nowMs;
          if (state === "idle") this.#waits.delete(resource);
          continue;
        }
        if (isDue || !awaits.isPlanned) current.push(one);
        if (isDue) continue;
        early.add(one);
        // Until the first reading ends, nothing shows that a service is down
        if (mayBeOld && recent === null && !open.has(conditionKey(recoveringFinding(one))))
          continue;
      }
      if (!isListed) continue;
      const found = recoveringFinding(one);
      const { sinceMs = Math.round(time.wallMs - lastedMs) } = open.get(conditionKey(found)) ?? {};
      recovering.push({ ...found, sinceMs });
    }
    [this.#momentary, this.#recovering] = [[], recovering];
    if (this.#waits.size === 0) this.reading.forget();
    return rootCauses(current).flatMap((one) =>
      early.has(one) ? [] : shortfallFinding(one, paused),
    );
  }

  /** Continues the waits of the previous DC. */
  #resume(announced: readonly Recorded[], { nowMs, wallMs }: Time): void {
    this.#hasResumed = true;
    for (const { kind, resource, sinceMs } of announced) {
      const wait = this.#waits.get(resource);
      if (kind === "recovering" && wait !== undefined)
        wait.sinceMs = Math.min(wait.sinceMs, nowMs - (wallMs - sinceMs));
    }
  }

  #noteWork(awaiting: ReadonlySet<string>, progress: ProgressQuery, nowMs: MonotonicMs): void {
    // A fencing also continues between transitions, and any start may depend on it
    const isFencing = progress(() => false).state === "working";
    for (const { resource, awaits, needs = [] } of this.#shortfalls) {
      const wait = this.#waits.get(resource);
      if (wait === undefined || awaits === undefined) continue;
      const awaited = awaits.writers ?? [resource!, ...needs];
      if ((isFencing && awaits.writers === undefined) || awaited.some((id) => awaiting.has(id)))
        wait.workedAtMs = nowMs;
    }
  }
}

function serves({ awaits }: Shortfall, state: ClusterState): boolean {
  return awaits!.roles.every(({ id, isPromoted }) =>
    servingInstances(state, id).some((one) => !isPromoted || isPrimary(one)),
  );
}

function recoveringFinding({ resource }: Shortfall): Finding {
  return finding("recovering", { resource: resource! });
}

/** True for a clone that has just started, and whose agent has yet to set a promotion score. */
function awaitsScore({ name, extraMs }: Shortfall): boolean {
  return name === "resource-unpromoted" && extraMs !== undefined;
}

function keyOf({ name, resource, node }: Shortfall): string {
  return conditionKey({ kind: name, resource, node });
}
