/** Changes the holder ledger when a result, a claim or a node's condition is committed. */
import { DISK_LEVEL, type NodeName, type ResourceId } from "@quorate/core";
import { type OperationResult, isRestartStep, isOrderedWithoutQuorum } from "@quorate/executor";
import { disksAfter } from "./held-disks.ts";
import { evidenceOf } from "./holder-evidence.ts";
import {
  type Grant,
  type Holder,
  addArrival,
  addHolder,
  allHolders,
  holdersOf,
  isArrival,
  isGrantedTo,
  isObserved,
  removeHolders,
} from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { UNKNOWN_GRANT } from "./seed-ledger.ts";

export type LedgerState = Pick<Replica, "ledger" | "nodes" | "transition" | "featureLevel">;

/** An executor's answer to a claim. */
export interface ClaimAnswer {
  readonly history: readonly OperationResult[];
  /** The part of `history` that no cleanup has removed. */
  readonly current: readonly OperationResult[];
  /** Undefined if the DC is of a release that sends operations without grants. */
  readonly inProgress: readonly Grant[] | undefined;
}

export function recordLedgerResult(
  state: LedgerState,
  node: NodeName,
  result: OperationResult,
): void {
  const { ledger, transition } = state;
  const { resource, task, intervalMs, meta } = result.operation;
  const holders = holdersOf(ledger, resource);
  const grants = holders.filter((one) => isGrantedTo(node, one) && isAnsweredBy(one, result));
  removeHolders(ledger, grants);
  const evidence = evidenceOf(result);
  if (evidence === "none") return;
  // The instances of a clone lose their numbers when it ceases to be unique
  const same = holders.filter(
    (one) => one.resource === resource || meta["globally_unique"] === "false",
  );
  const target = task === "migrate_to" ? meta["migrate_target"] : undefined;
  const isRepeated = grants.length === 0 && same.some((one) => one.node === target && !one.grant);
  if (target !== undefined && !isRepeated && mayReceive(state, target))
    addArrival(ledger, { resource, node: target, source: node }, transition);

  const local = same.filter((one) => one.node === node);
  const copies = local.filter(isObserved);
  const newest = Math.max(0, ...copies.map(({ callId }) => callId!));
  const disks = state.featureLevel >= DISK_LEVEL ? disksAfter(copies, result) : [];
  if (result.callId < newest) {
    // A claim dates a holder by its last result, which may say nothing about the disk of this start
    if (grants.length === 0 || disks.length === 0) return;
    removeHolders(ledger, copies);
    for (const one of copies) addHolder(ledger, { ...one, disks });
    return;
  }
  const arrivals = local.filter(
    (one) => isArrival(one) && (grants.length > 0 || isOrderedAfter(one.missedUntil!, result)),
  );
  removeHolders(ledger, [...copies, ...arrivals]);
  if (evidence === "stopped") return;
  const staysPromoted = evidence === "active" && copies.some(({ role }) => role === "promoted");
  const role = evidence === "promoted" || staysPromoted ? "promoted" : "started";
  const callId = intervalMs === 0 ? result.callId : newest;
  addHolder(ledger, { resource, node, role, callId, ...(disks.length > 0 && { disks }) });
}

/**
 * A claimed executor refuses all earlier commands. So a granted operation that is neither in its
 * history nor in progress has never begun, and no longer can.
 */
export function recordClaim(state: LedgerState, node: NodeName, answer: ClaimAnswer): void {
  const { ledger } = state;
  const { history, current, inProgress } = answer;
  const holders = allHolders(ledger);
  const newest = newestCalls(history.filter((result) => evidenceOf(result) !== "none"));
  // A restarted executor may count its calls anew
  const copies = holders.filter((one) => one.node === node && isObserved(one));
  removeHolders(ledger, copies);
  for (const one of copies) addHolder(ledger, { ...one, callId: newest.get(one.resource) ?? 0 });

  const earlier = holders.filter((one) => isGrantedTo(node, one));
  const departures = history.filter(({ operation }) => operation.task === "migrate_to");
  // An older DC does not say whether a migration is still in progress
  const hasDeparted = (one: Holder): boolean =>
    inProgress === undefined || departures.some((result) => isAnsweredBy(one, result));
  for (const grant of inProgress ?? []) addHolder(ledger, grant);
  // An earlier result without a grant is in the ledger already, or an administrator has overruled it
  const last = newestCalls(history);
  for (const result of current.toSorted((a, b) => a.callId - b.callId)) {
    const { resource } = result.operation;
    const isGranted = holdersOf(ledger, resource).some((one) => isAnsweredBy(one, result));
    if (isGranted || result.callId >= (last.get(resource) ?? 0))
      recordLedgerResult(state, node, result);
  }
  endMigrations(state, earlier.filter(hasDeparted));
  restoreArrivals(
    state,
    holders.filter((one) => one.node === node && isArrival(one)),
  );
  removeHolders(ledger, earlier);
  if (inProgress === undefined) ledger.covered.delete(node);
  else ledger.covered.add(node);
}

/** Call when a node is fenced or removed, or its boot has ended. */
export function releaseNode(state: LedgerState, node: NodeName): void {
  const { ledger } = state;
  closeNode(state, node);
  // A migration from another node may still reach the next boot
  const ended = allHolders(ledger).filter((one) => one.node === node && one.grant === undefined);
  removeHolders(ledger, ended);
}

/** Call when a node's executor can no longer begin an operation. */
export function closeNode(state: LedgerState, node: NodeName): void {
  expectArrivalsFrom(state, node);
  removeHolders(state.ledger, grantsOf(state, node));
  state.ledger.covered.add(node);
}

/** Call when the cluster no longer waits for the results of a node's migrations. */
export function expectArrivalsFrom(state: LedgerState, node: NodeName): void {
  endMigrations(state, grantsOf(state, node));
}

function grantsOf({ ledger }: LedgerState, node: NodeName): readonly Holder[] {
  return allHolders(ledger).filter((one) => isGrantedTo(node, one));
}

/** An old "stopped" in an executor's history may have the number of an uncommitted transition. */
function restoreArrivals({ ledger }: LedgerState, arrivals: readonly Holder[]): void {
  for (const arrival of arrivals) {
    const { resource, node } = arrival;
    const left = holdersOf(ledger, resource).filter(({ grant }) => grant === undefined);
    if (!left.some((one) => one.node === node && one.resource === resource))
      addHolder(ledger, arrival);
  }
}

function endMigrations(state: LedgerState, grants: readonly Holder[]): void {
  for (const { resource, node, source } of grants)
    if (source !== undefined && mayReceive(state, node))
      addArrival(state.ledger, { resource, node, source }, state.transition);
}

function mayReceive({ nodes }: LedgerState, node: NodeName): boolean {
  return (nodes.get(node)?.condition ?? "fenced") !== "fenced";
}

function isAnsweredBy({ resource, grant }: Holder, { operation }: OperationResult): boolean {
  if (resource !== operation.resource) return false;
  return grant === UNKNOWN_GRANT
    ? operation.task === "migrate_to"
    : grant === operation.transitionKey;
}

/** A node without quorum numbers its own rounds, which say nothing about transitions. */
function isOrderedAfter(transition: number, result: OperationResult): boolean {
  if (isOrderedWithoutQuorum(result) || isRestartStep(result.operation)) return false;
  return Number(result.operation.transitionKey.split(":")[1]) > transition;
}

/** Returns the call id of each resource's last one-off operation. */
function newestCalls(history: readonly OperationResult[]): ReadonlyMap<ResourceId, number> {
  return new Map(
    history
      .filter((result) => result.operation.intervalMs === 0)
      .toSorted((a, b) => a.callId - b.callId)
      .map(({ operation, callId }) => [operation.resource, callId]),
  );
}
