/**
 * On the DC, follows the shortfalls of the last decision. One that actions may still end becomes a
 * finding once those actions have had their time, and only if the service is really down.
 */
import type { Cib } from "@quorate/cib";
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import { type Replica, resourceIndex } from "@quorate/replica";
import { type ClusterState, type Decision, readState } from "@quorate/scheduler";
import { type Finding, conditionKey } from "../condition.ts";
import { rootCauses, shortfallFinding } from "../rules/service.ts";
import type { Shortfall } from "./shortfall.ts";
import { servingInstances } from "./affected-primitives.ts";
import { judgeServices } from "./judge-services.ts";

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
/** Added to `workMs`. Work on other resources hides an outage for no longer than that sum. */
const WORK_MARGIN_MS = 60_000;

export function serviceOutlook(decision: Decision): ServiceOutlook {
  const [{ graph }, shortfalls] = [decision, judgeServices(decision)];
  return { shortfalls, workMs: graph.actions.reduce((sum, one) => sum + one.timeoutMs, 0) };
}

export class ServiceWatch {
  readonly #inputOf: (replica: Replica) => Cib;
  #shortfalls: readonly Shortfall[] = [];
  /** Problems that the cluster repairs within moments, so that the next decision may lack them. */
  #momentary: readonly Shortfall[] = [];
  /** By resource, for the shortfalls that await actions. */
  #waits = new Map<string | null, Wait>();
  /** Only the first decision may know the time that a starting agent needs. */
  #extraMs = new Map<string, number | undefined>();
  #read: { readonly cib: Cib; readonly state: ClusterState } | null = null;

  /** `inputOf` returns the scheduler's input. */
  constructor(inputOf: (replica: Replica) => Cib) {
    this.#inputOf = inputOf;
  }

  onDecision({ shortfalls, workMs }: ServiceOutlook, nowMs: MonotonicMs): void {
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
    const awaited = shortfalls.filter(({ awaits }) => awaits !== undefined);
    this.#waits = new Map(
      awaited.map(({ resource }) => {
        const {
          sinceMs = nowMs,
          workedAtMs = nowMs,
          workMs: earlierMs = 0,
        } = this.#waits.get(resource) ?? {};
        return [resource, { sinceMs, workedAtMs, workMs: Math.max(workMs, earlierMs) }];
      }),
    );
  }

  /** Call every second. An outage that is in `announced` continues until the service is back. */
  findings(
    replica: Replica,
    { nowMs, wallMs }: Time,
    dc: { readonly progress: ProgressQuery; readonly announced: readonly Finding[] },
  ): readonly Finding[] {
    const { state = "idle", paused = null } = this.#waits.size === 0 ? {} : dc.progress();
    for (const [resource, wait] of state === "working" ? this.#waits : []) {
      if (paused === null || dc.progress(this.#relatedTo(resource, replica)).state === "working")
        wait.workedAtMs = nowMs;
    }
    const standstillMs = paused === null ? STANDSTILL_MS : PAUSED_STANDSTILL_MS;
    const open = new Set(dc.announced.map(conditionKey));
    const current: Shortfall[] = [...this.#momentary];
    const early = new Set<Shortfall>();
    for (const one of this.#shortfalls) {
      const wait = this.#waits.get(one.resource);
      if (one.awaits === undefined) current.push(one);
      if (one.awaits === undefined || wait === undefined) continue;
      const isDue =
        nowMs - Math.max(wait.sinceMs, wait.workedAtMs) >= standstillMs ||
        nowMs - wait.sinceMs >= wait.workMs + WORK_MARGIN_MS ||
        (open.size > 0 && open.has(conditionKey(shortfallFinding(one, paused))));
      if ((isDue || state === "idle") && this.#serves(one, replica, wallMs)) {
        wait.sinceMs = nowMs;
        if (state === "idle") this.#waits.delete(one.resource);
      } else if (isDue || !one.awaits.isPlanned) current.push(one);
      if (!isDue) early.add(one);
    }
    this.#momentary = [];
    if (this.#waits.size === 0) this.#read = null;
    return rootCauses(current).flatMap((one) =>
      early.has(one) ? [] : shortfallFinding(one, paused),
    );
  }

  /** Selects the primitives of an outage, and of those that it needs or that must stop before it. */
  #relatedTo(resource: string | null, replica: Replica): (primitive: string) => boolean {
    const related = new Set([resource]);
    // The loop also visits the resources that it adds
    for (const id of related)
      for (const { resource: other, needs = [] } of this.#shortfalls)
        if (other === id) needs.forEach((one) => related.add(one));
        else if (needs.includes(id!)) related.add(other);
    const { topOf } = resourceIndex(replica);
    return (primitive) => related.has(topOf.get(primitive) ?? primitive);
  }

  #serves({ awaits }: Shortfall, replica: Replica, wallMs: number): boolean {
    if (this.#read?.cib !== replica.cib)
      this.#read = { cib: replica.cib, state: readState(this.#inputOf(replica), wallMs) };
    const { state } = this.#read;
    return awaits!.roles.every(({ id, isPromoted }) =>
      servingInstances(state, id).some(({ role }) => !isPromoted || role === "Promoted"),
    );
  }
}

function keyOf({ name, resource, node }: Shortfall): string {
  return conditionKey({ kind: name, resource, node });
}
