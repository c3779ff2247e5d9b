/**
 * Infers unfinished migrations from the recorded decisions, as releases without the holder ledger
 * do. From `INTERLOCK_LEVEL` on, presumed-arrivals.ts takes the place of this file.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import { type NodeName, type ResourceId, UNVERIFIED_LEVEL } from "@quorate/core";
import { type OperationResult, isOrderedWithoutQuorum } from "@quorate/executor";
import type { Command } from "./command.ts";
import { type KnownState, lastKnownCib, markLocally } from "./local-marks.ts";
import { addArrival } from "./holder-ledger.ts";
import { storePresumption } from "./presumed-arrivals.ts";
import { type DecisionRecord, type Replica, isLost } from "./replica.ts";
import { configuredId } from "./resource-index.ts";
import { resourceHistory } from "./status-section.ts";
import {
  lastOperationOf,
  mayBeActive,
  presumedActive,
  transitionOf,
} from "./unverified-history.ts";

const REPLACING: ReadonlySet<Command["kind"]> = new Set([
  "view",
  "joined",
  "fenceEnded",
  "fenceConfirmed",
]);

/** A migration that was decided, and that the target's history does not show. */
export interface OpenMigration {
  readonly resource: ResourceId;
  readonly from: NodeName;
  readonly to: NodeName;
  /** The source's history. */
  readonly source: XmlElement;
  /** True if the source's history has the result of `migrate_to`. */
  readonly hasDeparted: boolean;
  /** True if the scheduler reads from the two histories that the guest may be on the target. */
  readonly isInPlan: boolean;
}

/** Call after every command, with the state before it. */
export function markInterruptedMigrations(
  replica: Replica,
  command: Command,
  before: KnownState,
): void {
  const { featureLevel, ledger, transition } = replica;
  const unseen = [
    ...interruptedMigrations(replica, command, before),
    ...departuresToUnprobedNodes(replica, command),
  ];
  for (const { resource, from, to, source } of unseen) {
    const target = historyOn(replica.cib, to, resource);
    const presumed = presumedActive(source, target, transition);
    if (featureLevel < UNVERIFIED_LEVEL) markLocally(replica, to, [presumed]);
    else storePresumption(replica, to, presumed);
    const arrival = { resource: attribute(presumed, "id")!, node: to, source: from };
    addArrival(ledger, arrival, transition);
  }
}

/** Returns the open migrations whose last trace in the histories the command has removed. */
function interruptedMigrations(
  replica: Replica,
  command: Command,
  before: KnownState,
): readonly OpenMigration[] {
  const results = command.kind === "results" ? command.results : [];
  const replaces = REPLACING.has(command.kind) || results.some(isOrderedWithoutQuorum);
  const resources =
    replaces || command.kind === "cleanup"
      ? [...replica.decisions.keys()]
      : resourcesOf(replica, results);
  return openMigrations(replica, before, resources).filter((migration) => {
    const { resource, from, hasDeparted, source: earlier } = migration;
    const source = historyOn(cibOf(replica, replica), from, resource);
    if (replaces && !runs(source)) return true;
    return hasDeparted && departuresIn(source) < departuresIn(earlier);
  });
}

export function decidedMigrations(replica: Replica): readonly OpenMigration[] {
  return openMigrations(replica, replica, [...replica.decisions.keys()]);
}

/** The scheduler overlooks the target of a `migrate_to` if it has no history. */
function departuresToUnprobedNodes(replica: Replica, command: Command): readonly OpenMigration[] {
  if (command.kind !== "results") return [];
  const departures = command.results.filter(({ operation }) => operation.task === "migrate_to");
  return openMigrations(replica, replica, resourcesOf(replica, departures)).filter(
    ({ hasDeparted, isInPlan }) => hasDeparted && !isInPlan,
  );
}

function openMigrations(
  replica: Replica,
  state: KnownState,
  resources: readonly ResourceId[],
): readonly OpenMigration[] {
  return resources.flatMap((resource) => openMigration(replica, state, resource) ?? []);
}

function openMigration(
  replica: Replica,
  state: KnownState,
  resource: ResourceId,
): OpenMigration | null {
  const records = replica.decisions.get(resource) ?? [];
  const at = records.findLastIndex(({ reason }) => reason.task === "Migrate");
  const { from = null, to = null } = records[at]?.reason ?? {};
  if (from === null || to === null || !mayRunResources(replica, to)) return null;
  const cib = cibOf(replica, state);
  const [source, target] = [historyOn(cib, from, resource), historyOn(cib, to, resource)];
  if (source === null || runs(target)) return null;
  const { transition } = records[at]!;
  const later = records.slice(at + 1);
  const last = lastOperationOf(source);
  // The failure of an earlier migration may remain in the history
  const departure = source.children.find(
    (entry) => isDeparture(entry) && (entry === last || transitionOf(entry) >= transition),
  );
  const hasDeparted = departure !== undefined;
  const hasRestarted = last?.attributes["operation"] === "start" && transitionOf(last) > transition;
  const isInPlan = hasDeparted && target !== null;
  const isOver = isInPlan
    ? transitionOf(lastOperationOf(target)) > transitionOf(departure)
    : !runs(source) || (!hasDeparted && later.some((one) => bringsTo(one, from)));
  if (isOver || hasRestarted) return null;
  return { resource, from, to, source, hasDeparted, isInPlan };
}

function isDeparture(entry: XmlElement): boolean {
  return attribute(entry, "operation") === "migrate_to";
}

function departuresIn(history: XmlElement | null): number {
  return history?.children.filter(isDeparture).length ?? 0;
}

/** Decisions name the instances of an anonymous clone, and results do not. */
function resourcesOf(
  { decisions }: Replica,
  results: readonly OperationResult[],
): readonly ResourceId[] {
  return [...new Set(results.map(({ operation }) => operation.resource))].flatMap((id) =>
    decisions.has(id) ? [id] : [...decisions.keys()].filter((key) => configuredId(key) === id),
  );
}

/** True if the decision found the resource inactive on the node, and placed it there. */
function bringsTo({ reason }: DecisionRecord, node: NodeName): boolean {
  return (reason.task === "Start" || reason.task === "Move") && reason.to === node;
}

/** Once the marks are replicated, they must not depend on local ones. */
function cibOf({ featureLevel }: Replica, state: KnownState): Cib {
  return featureLevel < UNVERIFIED_LEVEL ? lastKnownCib(state) : state.cib;
}

function mayRunResources(replica: Replica, node: NodeName): boolean {
  return replica.nodes.get(node)?.condition === "member" || isLost(replica, node);
}

function historyOn(cib: Cib, node: NodeName, resource: ResourceId): XmlElement | null {
  return resourceHistory(cib, node, resource) ?? resourceHistory(cib, node, configuredId(resource));
}

function runs(history: XmlElement | null): boolean {
  return history !== null && mayBeActive(history);
}
