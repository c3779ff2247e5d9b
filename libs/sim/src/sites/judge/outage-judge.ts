/**
 * Follows each service through a run. One that is wanted and stays down needs a reason, and an
 * alarm that covers it. docs/internals/simulation.md lists the exceptions.
 */
import { originalName, primitiveOf } from "./call.ts";
import { type Copy, GAINS, ROLES } from "./copies.ts";
import { isFreeToRun } from "./judge-availability.ts";
import { type Reports, whyUnnoticed, whyUnreported } from "./judge-health.ts";
import type { Requests } from "./requests.ts";
import type { Rules } from "./rules.ts";
import {
  type Service,
  type Wishes,
  awaitedBy,
  placesOf,
  withPrimaries,
} from "./wanted-services.ts";

export interface Sample extends Pick<Wishes, "requests" | "withdrawn"> {
  readonly nowMs: number;
  readonly copies: readonly Copy[];
  /** True during a stop of the cluster, or of a node with a shutdown lock. */
  readonly isStopRequested: boolean;
  /** When a machine, a daemon or the network last had a fault, or a node awaited its fencing. */
  readonly disturbedAtMs: number;
  /** When such a fault last began or ended, or the DC or the requests changed. */
  readonly changedAtMs: number;
  readonly reports: () => Reports;
  /** The rules of `requests`, with the ties that still bind after their removal. */
  readonly bindingRules: () => Rules;
  /**
   * Returns the nodes on which the bare scheduler could give the service its role. Empty unless it
   * would do so now, and the ledger covers all nodes.
   */
  readonly bareNodes: (service: Service) => readonly string[];
}

export interface OutageBounds {
  /** The time that a clone which has just started gets for its first promotion. */
  readonly promotionMs: number;
  /** The longest time for which the cluster waits for a faulty machine. */
  readonly faultMs: number;
}

export interface OutageCounts {
  /** The outages of wanted services, not counting the wait for the first start. */
  followed: number;
  /** The outages that had a critical alarm about the service or its cause. */
  alarmed: number;
  /** The long outages during a machine's fault, for which only "not OK" was checked. */
  noticed: number;
  /** The long outages that the bare scheduler would have ended, and that a rule justifies. */
  held: number;
}

interface Outage extends Service {
  readonly sinceMs: number;
  /** When the reports were last sufficient, or not yet due. */
  excusedAtMs: number;
  /** When it last had a reason to be down, or was within its bound. */
  justifiedAtMs: number;
  readonly countedAs: Set<keyof OutageCounts>;
}

/** 10 s without work, and the 3 s until a condition is recorded. */
const ALARM_MS = 13_000;
/** The time for the reporter's ticks and the delivery, or for one alarm to replace another. */
const SLACK_MS = 5_000;
/** No alarm comes sooner, so the reports are not read. */
const RECORDED_MS = 3_000;
/** The pause before a restart doubles with each failure. */
const RESTART_PAUSE_MS_MAX = 60_000;
/** A stop waits for a monitor that hangs. No other monitor takes this long. */
const HUNG_MONITOR_MS = 2_000;

export class OutageJudge {
  readonly counts: OutageCounts = { followed: 0, alarmed: 0, noticed: 0, held: 0 };
  readonly #bounds: OutageBounds;
  #outages = new Map<string, Outage>();
  readonly #servedAtMs = new Map<string, number>();
  /** When each primitive's agent was last seen at work. */
  readonly #workedAtMs = new Map<string, number>();
  /** When each copy that is now outside the cluster's control was last seen in each role. */
  readonly #left = { started: new Map<Copy, number>(), promoted: new Map<Copy, number>() };
  /** The last requests in which each primitive was configured. */
  readonly #lastRequests = new Map<string, Requests>();
  #slotTakenUntilMs = 0;
  #isAllReported = true;

  constructor(bounds: OutageBounds) {
    this.#bounds = bounds;
  }

  get hasOutage(): boolean {
    return this.#outages.size > 0;
  }

  /** True if each outage of the last sample had its alarm. */
  get isAllReported(): boolean {
    return this.#isAllReported;
  }

  /** On a faulty machine, an operation may time out without a call of its agent. */
  onOrder(resource: string, nowMs: number): void {
    this.onSlotTaken(nowMs);
    const id = primitiveOf(resource);
    if (this.#workedAtMs.has(id)) this.#workedAtMs.set(id, nowMs);
  }

  /** Under a limit on concurrent actions, any service may have to wait until then. */
  onSlotTaken(untilMs: number): void {
    this.#slotTakenUntilMs = Math.max(this.#slotTakenUntilMs, untilMs);
  }

  /** Call every second. Returns the first objection, or null. */
  observe(sample: Sample): string | null {
    const { nowMs } = sample;
    for (const id of sample.requests.rules.primitives.keys())
      this.#lastRequests.set(id, sample.requests);
    for (const copy of sample.copies) this.#follow(copy, sample);
    this.#outages = new Map(
      this.#downServices(sample).map((one): [string, Outage] => [
        keyOf(one),
        this.#outages.get(keyOf(one)) ?? {
          ...one,
          sinceMs: nowMs,
          excusedAtMs: nowMs,
          justifiedAtMs: nowMs,
          countedAs: new Set(),
        },
      ]),
    );
    this.#isAllReported = true;
    for (const outage of this.#outages.values()) {
      const seconds = Math.round((nowMs - outage.sinceMs) / 1_000);
      const node = this.#freeNode(outage, sample);
      if (node === null) outage.justifiedAtMs = nowMs;
      if (nowMs - outage.justifiedAtMs > SLACK_MS)
        return `${outage.id} is ${outage.role} nowhere, but nothing holds it on ${node} (after ${seconds} s)`;
      const why = this.#judge(outage, sample);
      if (why === null) outage.excusedAtMs = nowMs;
      if (nowMs - outage.excusedAtMs <= SLACK_MS) continue;
      return `${outage.id} is ${outage.role} nowhere, but ${why} (after ${seconds} s)`;
    }
    return null;
  }

  #follow(copy: Copy, { nowMs, requests: { rules } }: Sample): void {
    const { primitive, node, busyWith, monitoringSinceMs, lookingSinceMs, endedAtMs } = copy;
    const isBusy =
      busyWith !== null ||
      lookingSinceMs !== null ||
      nowMs - (monitoringSinceMs ?? nowMs) >= HUNG_MONITOR_MS;
    const beforeMs = this.#workedAtMs.get(primitive) ?? 0;
    this.#workedAtMs.set(primitive, isBusy ? nowMs : Math.max(beforeMs, ...endedAtMs.values()));
    const isLeft =
      rules.primitives.get(primitive)?.isManaged === false || rules.nodesInMaintenance.has(node);
    const stoppedAtMs = lastEndMs([copy], "stop", "demote", "migrate_to");
    for (const role of ROLES) {
      const left = this.#left[role];
      if (isLeft && copy.has[role]) left.set(copy, nowMs);
      else if (!isLeft || stoppedAtMs >= (left.get(copy) ?? 0)) left.delete(copy);
    }
  }

  #downServices(sample: Sample): readonly Service[] {
    const { requests, withdrawn, copies, nowMs, isStopRequested } = sample;
    const nodesOf = ({ id, role }: Service, runs: boolean): readonly string[] =>
      [...this.#left[role].keys()]
        .filter(({ primitive, has }) => primitive === id && has[role] === runs)
        .map(({ node }) => node);
    const wishes: Wishes = {
      requests,
      withdrawn,
      leftOn: (one) => nodesOf(one, true),
      lostOn: (one) => nodesOf(one, false),
    };
    const isDown = (service: Service): boolean => {
      if (copies.some((copy) => provides(copy, service))) {
        this.#servedAtMs.set(keyOf(service), nowMs);
        return false;
      }
      if (isStopRequested || !requests.rules.primitives.get(service.id)!.isManaged) return false;
      if (copies.some((copy) => isIgnored(copy, service, requests))) return false;
      return placesOf(service, wishes).length > 0;
    };
    return [...requests.rules.primitives.values()]
      .flatMap(({ id, most }) =>
        ROLES.filter((role) => most[role] > 0).map((role) => ({ id, role })),
      )
      .filter(isDown);
  }

  /** Returns a node on which the service should run by now, or null. An alarm is no excuse. */
  #freeNode(outage: Outage, sample: Sample): string | null {
    const { nowMs, requests, copies, disturbedAtMs, changedAtMs } = sample;
    const workedAtMs = this.#lastWorkMs(outage, sample);
    const calmMs = nowMs - Math.max(outage.sinceMs, changedAtMs, disturbedAtMs, workedAtMs);
    if (calmMs < RECORDED_MS) return null;
    const awaited = awaitedBy(outage.id, requests);
    const failures = copies.flatMap((one) => (awaited.has(one.primitive) ? one.failures : []));
    const pauseMs = Math.min(RESTART_PAUSE_MS_MAX, 500 * 2 ** Math.max(0, ...failures));
    const nodes = calmMs < pauseMs ? [] : sample.bareNodes(outage);
    const scene = { rules: sample.bindingRules(), copies };
    const free = nodes.find((node) => isFreeToRun(outage, node, scene));
    if (nodes.length > 0 && free === undefined) this.#count(outage, "held");
    return free ?? null;
  }

  /** Returns how the reports fall short of what is due by now, or null. */
  #judge(outage: Outage, sample: Sample): string | null {
    const { nowMs, requests, disturbedAtMs, changedAtMs, reports } = sample;
    if (this.#servedAtMs.has(keyOf(outage))) this.#count(outage, "followed");
    const needed = withPrimaries(outage, requests);
    const idleFromMs = Math.max(outage.sinceMs, changedAtMs, this.#lastWorkMs(outage, sample));
    const calmMs = nowMs - Math.max(idleFromMs, disturbedAtMs);
    const why = calmMs < RECORDED_MS ? "" : whyUnreported(reports(), subjectsOf(needed, requests));
    if (why === null) {
      this.#count(outage, "followed", "alarmed");
      return null;
    }
    this.#isAllReported = false;
    const isStarting = needed.some((one) => this.#awaitsFirstPromotion(one, sample));
    const boundMs = ALARM_MS + (isStarting ? this.#bounds.promotionMs : 0);
    if (calmMs >= boundMs) return why;
    if (disturbedAtMs < nowMs || nowMs - idleFromMs < boundMs + this.#bounds.faultMs) return null;
    if (!outage.countedAs.has("alarmed")) this.#count(outage, "followed", "noticed");
    return whyUnnoticed(reports());
  }

  #lastWorkMs({ id }: Service, { requests, copies, bindingRules }: Sample): number {
    if (requests.limitsActions)
      return Math.max(this.#slotTakenUntilMs, ...this.#workedAtMs.values());
    const awaited = awaitedBy(id, requests);
    const isDeleted = (one: string): boolean => !requests.rules.primitives.has(one);
    // A deleted resource keeps its orders until it has stopped, so its stop waits for their work
    const users = copies
      .filter(({ primitive, has }) => isDeleted(primitive) && has.started)
      .flatMap(({ primitive }) => [
        ...awaitedBy(primitive, this.#lastRequests.get(primitive) ?? requests),
      ]);
    // A removed order lasts until its provider's stop has ended
    const formerProviders = bindingRules()
      .ties.filter(
        ({ dependent, untiedAtMs }) => untiedAtMs !== undefined && awaited.has(dependent),
      )
      .flatMap(({ primaries }) => primaries);
    const isAwaited = (one: string): boolean =>
      awaited.has(one) || isDeleted(one) || users.includes(one) || formerProviders.includes(one);
    return Math.max(0, ...[...this.#workedAtMs].map(([one, atMs]) => (isAwaited(one) ? atMs : 0)));
  }

  #awaitsFirstPromotion(service: Service, { copies }: Sample): boolean {
    const own = copies.filter(({ primitive }) => primitive === service.id);
    const promotedAtMs = this.#servedAtMs.get(keyOf(service)) ?? 0;
    return service.role === "promoted" && lastEndMs(own, "start", "monitor") > promotedAtMs;
  }

  #count({ countedAs }: Outage, ...names: readonly (keyof OutageCounts)[]): void {
    for (const name of names.filter((one) => !countedAs.has(one))) {
      countedAs.add(name);
      this.counts[name] += 1;
    }
  }
}

/** A start or promotion that has failed may have left a process, but that serves nobody. */
function provides(
  { primitive, has, failedTask, servesUntilMs }: Copy,
  { id, role }: Service,
): boolean {
  if (!has[role] || originalName(primitive) !== originalName(id)) return false;
  return GAINS[failedTask ?? ""] !== role || servesUntilMs[role] === Infinity;
}

/** `on-fail=ignore` is the request to treat a crashed copy as running. */
function isIgnored(copy: Copy, { id, role }: Service, { rules }: Requests): boolean {
  const isReliedOn = copy.primitive === id && copy.servesUntilMs[role] === Infinity;
  return isReliedOn && rules.primitives.get(id)!.ignoresFailures;
}

/** A group or clone has one alarm, which may name any of its parts. */
function subjectsOf(
  needed: readonly Service[],
  { rules: { primitives } }: Requests,
): readonly string[] {
  const tops = new Set(needed.map(({ id }) => primitives.get(id)!.path[0]));
  return [...primitives.values()].flatMap(({ path }) => (tops.has(path[0]) ? path : []));
}

function lastEndMs(copies: readonly Copy[], ...tasks: readonly string[]): number {
  return Math.max(
    0,
    ...copies.flatMap(({ endedAtMs }) => tasks.map((one) => endedAtMs.get(one) ?? 0)),
  );
}

function keyOf({ id, role }: Service): string {
  return `${id} ${role}`;
}
