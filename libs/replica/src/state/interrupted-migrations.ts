/**
 * Until `migrate_from` has run, only the source's history shows a migration. A fencing, a reboot or
 * a stop without quorum replaces that history, although the resource may have reached the target.
 * It is then presumed active there, until a new probe or a stop.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import { type NodeName, type ResourceId, UNVERIFIED_LEVEL } from "@quorate/core";
import { withCleanupMarks } from "./cleaned-history.ts";
import type { Command } from "./command.ts";
import { type KnownState, lastKnownCib, markLocally } from "./local-marks.ts";
import { isOrderedWithoutQuorum } from "./no-quorum-operations.ts";
import type { DecisionRecord, Replica } from "./replica.ts";
import { configuredId } from "./resource-index.ts";
import { changeNodeState, changeResourceHistory, resourceHistory } from "./status-section.ts";
import { mayBeActive, presumedActive, ranAfter } from "./unverified-history.ts";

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
  /** True if the scheduler reads from the two histories that the guest has reached the target. */
  readonly hasArrived: boolean;
  /** The number of decisions about the resource since. */
  readonly laterDecisions: number;
}

/** Call after every command, with the state before it. */
export function markInterruptedMigrations(
  replica: Replica,
  command: Command,
  before: KnownState,
): void {
  const { featureLevel, nodes, transition } = replica;
  const unseen = [
    ...interruptedMigrations(replica, command, before),
    ...departuresToUnprobedNodes(replica, command),
  ];
  for (const { resource, to, source } of unseen) {
    const target = historyOn(replica.cib, to, resource);
    const presumed = presumedActive(source, target, transition);
    if (featureLevel < UNVERIFIED_LEVEL) {
      markLocally(replica, to, [presumed]);
      continue;
    }
    nodes.set(to, withCleanupMarks(nodes.get(to)!, [presumed], featureLevel));
    replica.cib = changeNodeState(replica.cib, to, (state) =>
      changeResourceHistory(state, attribute(presumed, "id")!, () => presumed),
    );
  }
}

/** Returns the open migrations whose source the applied command has declared inactive. */
export function interruptedMigrations(
  replica: Replica,
  command: Command,
  before: KnownState,
): readonly OpenMigration[] {
  const replaces =
    command.kind === "results"
      ? command.results.some(isOrderedWithoutQuorum)
      : REPLACING.has(command.kind);
  if (!replaces) return [];
  return openMigrations(replica, before).filter(
    ({ resource, from }) => !runs(historyOn(cibOf(replica, replica), from, resource)),
  );
}

/** Returns the open migrations that may continue unseen until their source is fenced. */
export function migrationsFromLostNodes(replica: Replica): readonly OpenMigration[] {
  if (![...replica.nodes.keys()].some((node) => isLost(replica, node))) return [];
  return openMigrations(replica, replica).filter(({ from }) => isLost(replica, from));
}

/** The scheduler overlooks the target of a `migrate_to` if it has no history. */
function departuresToUnprobedNodes(replica: Replica, command: Command): readonly OpenMigration[] {
  if (command.kind !== "results") return [];
  const departed = command.results
    .filter(({ operation }) => operation.task === "migrate_to")
    .map(({ operation }) => configuredId(operation.resource));
  if (departed.length === 0) return [];
  return openMigrations(replica, replica).filter(
    ({ resource, to }) =>
      departed.includes(configuredId(resource)) && historyOn(replica.cib, to, resource) === null,
  );
}

function openMigrations(replica: Replica, state: KnownState): readonly OpenMigration[] {
  const cib = cibOf(replica, state);
  return [...replica.decisions].flatMap(([resource, records]) => {
    const at = records.findLastIndex(({ reason }) => reason.task === "Migrate");
    const { from = null, to = null } = records[at]?.reason ?? {};
    if (from === null || to === null || !mayRunResources(replica, to)) return [];
    const [source, target] = [historyOn(cib, from, resource), historyOn(cib, to, resource)];
    if (source === null || !runs(source) || runs(target)) return [];
    const later = records.slice(at + 1);
    const { transition } = records[at]!;
    if (ranAfter(source, "start", transition) || later.some((one) => bringsTo(one, from)))
      return [];
    const hasArrived =
      target !== null &&
      source.children.some(
        ({ attributes }) =>
          attributes["operation"] === "migrate_to" && attributes["rc-code"] === "0",
      );
    if (hasArrived && ranAfter(target, "stop", transition)) return [];
    return [{ resource, from, to, source, hasArrived, laterDecisions: later.length }];
  });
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

function isLost({ nodes }: Replica, node: NodeName): boolean {
  const condition = nodes.get(node)?.condition;
  return condition === "lost" || condition === "fencing";
}

function historyOn(cib: Cib, node: NodeName, resource: ResourceId): XmlElement | null {
  return resourceHistory(cib, node, resource) ?? resourceHistory(cib, node, configuredId(resource));
}

function runs(history: XmlElement | null): boolean {
  return history !== null && mayBeActive(history);
}
