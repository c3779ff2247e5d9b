/**
 * Decides the next step of an operation on a systemd unit from the units' current states. The
 * result of a job is never taken from `systemctl`, which loses its connection when systemd
 * re-executes itself, and knows nothing of processes that outlive the job.
 */
import { unitTypeOf } from "./unit-name.ts";
import type { Relation } from "./unit-scope.ts";
import { type UnitStatus, isWrapper } from "./unit-status.ts";

export interface ObservedUnit {
  readonly relation: Relation;
  readonly status: UnitStatus;
  /** See `survivorsOf`. Empty unless systemd reports the unit as stopped. */
  readonly survivors: readonly string[];
}

export interface Observation {
  readonly self: ObservedUnit;
  readonly related: readonly ObservedUnit[];
  /** False if further related units were found, whose states are not known yet. */
  readonly isComplete: boolean;
  /** The ids of the units that systemd would stop only after the node has left. */
  readonly stoppedAfterLeave: ReadonlySet<string>;
}

export interface Requests {
  /** How many requests the operation has sent, including those that failed. */
  readonly count: number;
  /** True if systemd has confirmed one of them. */
  readonly isAccepted: boolean;
  /** The jobs that the last confirmed request has merged with or replaced. */
  readonly coveredJobs: ReadonlySet<string>;
}

export type UnitStep =
  | { readonly kind: "running" | "stopped" }
  | { readonly kind: "failed"; readonly reason: string }
  /** `reason` is reported if the operation times out. */
  | { readonly kind: "wait"; readonly reason: string }
  /** `calls` are argument lists for `systemctl`. The last call decides whether it is accepted. */
  | { readonly kind: "request"; readonly reason: string; readonly calls: readonly Call[] };

type Call = readonly string[];

export const NO_REQUESTS: Requests = { count: 0, isAccepted: false, coveredJobs: new Set() };

const REQUESTS_MAX = 10;
const NAMED_MAX = 5;
const ENQUEUE = ["--no-ask-password", "--no-block"];
const RELATED_UNKNOWN: UnitStep = { kind: "wait", reason: "related units kept appearing" };

/** Returns `before` updated with a request that was sent because of `observation`. */
export function afterRequest(
  before: Requests,
  observation: Observation,
  isAccepted: boolean,
): Requests {
  const count = before.count + 1;
  if (!isAccepted) return { ...before, count };
  const jobs = unitsOf(observation).flatMap(({ status }) => status.job ?? []);
  return { count, isAccepted, coveredJobs: new Set(jobs) };
}

export function monitorStep({ self, related, isComplete }: Observation): UnitStep {
  if (self.status.activity === "running") return { kind: "running" };
  if (isBusy(self)) return { kind: "wait", reason: stillBusy(self) };
  // A member of another kind of unit may be shared, or run on its own
  const services = isWrapper(self.status) ? related.filter(isMemberService) : [];
  const left = [self, ...services].find(({ survivors }) => survivors.length > 0);
  if (left !== undefined) return { kind: "failed", reason: stillAlive(left) };
  const member = services.find(({ status }) => status.activity !== "stopped");
  if (member === undefined) return isComplete ? { kind: "stopped" } : RELATED_UNKNOWN;
  return { kind: "failed", reason: `${stateOf(self)}, but its member ${stateOf(member)}` };
}

export function startStep({ self, related }: Observation, requests: Requests): UnitStep {
  const { id, activity, job, subState } = self.status;
  const isStarted = activity === "running" && job === null;
  if (!requests.isAccepted && !isStarted && requests.count < REQUESTS_MAX) {
    // The start limit also counts successful starts, and the cluster has limits of its own
    const members = related.filter(isMemberService).map(({ status }) => status.id);
    const reset = ["reset-failed", "--", id, ...members];
    // A stop also stops the triggers, and the unit may need one without depending on it
    const triggers = related.filter(isIdleEnabledTrigger).map(({ status }) => status.id);
    const start = [...ENQUEUE, "start", "--", ...triggers, id];
    return { kind: "request", reason: stillBusy(self), calls: [reset, start] };
  }
  const hasCrashed = job === null && subState === "auto-restart";
  if (isBusy(self) && !hasCrashed) return { kind: "wait", reason: stillBusy(self) };
  return activity === "running" ? { kind: "running" } : failedAfter("start", self);
}

export function reloadStep({ self }: Observation, requests: Requests): UnitStep {
  const { id, activity, reloadResult } = self.status;
  if (!requests.isAccepted) {
    if (requests.count >= REQUESTS_MAX) return { kind: "failed", reason: `cannot reload ${id}` };
    return { kind: "request", reason: stillBusy(self), calls: [[...ENQUEUE, "reload", "--", id]] };
  }
  if (isBusy(self)) return { kind: "wait", reason: stillBusy(self) };
  if (activity !== "running") return failedAfter("reload", self);
  if (reloadResult === "" || reloadResult === "success") return { kind: "running" };
  return { kind: "failed", reason: `the reload of ${id} failed (${reloadResult}). ${logOf(id)}` };
}

/**
 * A stop is requested again whenever a unit is active without a job, or has a job that we have not
 * covered: the first request may have been lost, cancelled, or replaced by another job.
 */
export function stopStep(observation: Observation, requests: Requests): UnitStep {
  const units = unitsOf(observation);
  const active = units.filter(({ status }) => status.activity !== "stopped" || status.job !== null);
  const uncovered = active.find(
    ({ status: { job } }) => job === null || !requests.coveredJobs.has(job),
  );
  if (uncovered !== undefined && requests.count < REQUESTS_MAX) {
    return { kind: "request", reason: stillBusy(uncovered), calls: stopCalls(observation, active) };
  }
  const upholder = active.find((unit) => unit.relation === "upholder" && !isBusy(unit));
  if (upholder !== undefined) {
    const { id } = observation.self.status;
    return { kind: "failed", reason: `${stateOf(upholder)}, and its Upholds= starts ${id} again` };
  }
  const busy = active.find(isBusy);
  if (busy !== undefined) return { kind: "wait", reason: stillBusy(busy) };
  if (active[0] !== undefined) return failedAfter("stop", active[0]);
  const left = units.find(({ survivors }) => survivors.length > 0);
  if (left !== undefined) return { kind: "wait", reason: stillAlive(left) };
  return observation.isComplete ? { kind: "stopped" } : RELATED_UNKNOWN;
}

function stopCalls(observation: Observation, active: readonly ObservedUnit[]): readonly Call[] {
  const { self, stoppedAfterLeave } = observation;
  const ours = active.filter(({ relation }) => relation !== "upholder");
  // systemd passes the stop on to the members
  const others = ours.filter(({ relation }) => relation === "trigger" || relation === "triggered");
  const stop = [...ENQUEUE, "stop", "--", ...[...others, self].map(({ status }) => status.id)];
  // These jobs would wait for the node to leave, which waits for this stop. That also applies to
  // the job of a unit that is already stopped, so the second call frees them all.
  const ids = new Set([self, ...ours].map(({ status }) => status.id));
  const last = [...ids].filter((id) => stoppedAfterLeave.has(id));
  if (last.length === 0) return [stop];
  return [stop, [...ENQUEUE, "--job-mode=ignore-dependencies", "stop", "--", ...last]];
}

function unitsOf({ self, related }: Observation): readonly ObservedUnit[] {
  return [self, ...related];
}

function isBusy({ status }: ObservedUnit): boolean {
  return status.activity === "changing" || status.job !== null;
}

function isMemberService({ relation, status }: ObservedUnit): boolean {
  return relation === "member" && unitTypeOf(status.id) === "service";
}

function isIdleEnabledTrigger({ relation, status }: ObservedUnit): boolean {
  const isEnabled = status.wantedBy.some((unit) => unitTypeOf(unit) === "target");
  return relation === "trigger" && isEnabled && status.activity === "stopped";
}

function failedAfter(task: string, unit: ObservedUnit): UnitStep {
  const { id, result } = unit.status;
  const why = result === "" || result === "success" ? "" : ` (${result})`;
  return { kind: "failed", reason: `${stateOf(unit)} after its ${task}${why}. ${logOf(id)}` };
}

function stateOf({ status }: ObservedUnit): string {
  return `${status.id} is ${status.activeState}`;
}

function stillBusy({ status: { id, activeState, activity, job } }: ObservedUnit): string {
  const queued = activity !== "changing" && job !== null ? ", with a queued job" : "";
  return `${id} is still ${activeState}${queued}`;
}

function stillAlive(unit: ObservedUnit): string {
  const { survivors } = unit;
  const more = survivors.length > NAMED_MAX ? ` and ${survivors.length - NAMED_MAX} more` : "";
  const named = survivors.slice(0, NAMED_MAX).join(", ");
  return `${stateOf(unit)}, but its processes are still alive: ${named}${more}`;
}

function logOf(unit: string): string {
  return `Run \`journalctl -u ${unit}\` on that node`;
}
