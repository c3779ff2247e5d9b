/**
 * Determines the state of a live migration from the operation histories of both the source and the
 * target node (see libs/scheduler/rules/1-state.md F6). One history is not enough: migrate_to may
 * or may not have completed, migrate_from may have succeeded, failed or not begun, and either node
 * may have newer operations.
 */
import { PROVISIONAL_ATTRIBUTE } from "@quorate/cib";
import { findNode } from "../../model/find-node.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { addActive } from "./active-resources.ts";
import { RC, STATUS, compareEntries } from "./history-entry.ts";
import type { HistoryEntry } from "./history-entry.ts";
import type { Replay } from "./replay-state.ts";

/**
 * The source and target nodes of a migration, with each node's history entries for the resource. As
 * in Pacemaker, the entries are looked up by exact resource id, so an anonymous clone's history is
 * not found if it was recorded without an instance number.
 */
interface Migration {
  readonly source: Node;
  readonly target: Node;
  readonly onSource: readonly HistoryEntry[];
  readonly onTarget: readonly HistoryEntry[];
  /**
   * `departure` is the `migrate_to` entry on the source, and `arrival` the `migrate_from` entry on
   * the target. Each is null unless there is exactly one such entry.
   */
  readonly departure: HistoryEntry | null;
  readonly arrival: HistoryEntry | null;
}

function migrationOf({ cluster, resource, node }: Replay, entry: HistoryEntry): Migration | null {
  const { migrate_source: sourceName, migrate_target: targetName } = entry.element.attributes;
  if (sourceName === undefined || targetName === undefined) return null;
  const source = findNode(cluster, sourceName),
    target = findNode(cluster, targetName);
  if (
    source === null ||
    target === null ||
    node !== (entry.task === "migrate_to" ? source : target)
  )
    return null;
  const onSource = cluster.history.of(cluster, source, resource.id),
    onTarget = cluster.history.of(cluster, target, resource.id);
  const only = (
    entries: readonly HistoryEntry[],
    task: string,
    end: "migrate_source" | "migrate_target",
    name: string,
  ): HistoryEntry | null => {
    const found = entries.filter(
      (one) => one.task === task && one.element.attributes[end] === name,
    );
    return found.length === 1 ? (found[0] ?? null) : null;
  };
  return {
    source,
    target,
    onSource,
    onTarget,
    departure:
      entry.task === "migrate_to"
        ? entry
        : only(onSource, "migrate_to", "migrate_target", targetName),
    arrival:
      entry.task === "migrate_from"
        ? entry
        : only(onTarget, "migrate_from", "migrate_source", sourceName),
  };
}

const DECISIVE: ReadonlySet<string> = new Set(["start", "stop", "migrate_to", "migrate_from"]);

/**
 * True if `entries` has a start, stop or migration after `event`. `sameNode` says whether `event`
 * is from the same node as `entries`.
 */
function actedSince(
  entries: readonly HistoryEntry[],
  event: HistoryEntry,
  sameNode: boolean,
): boolean {
  return entries.some(
    (entry) => DECISIVE.has(entry.task) && compareEntries(entry, event, sameNode) > 0,
  );
}

/**
 * True if `entries` contains an operation that is newer than `event` and reveals the resource's
 * state on the node.
 */
function knownSince(
  entries: readonly HistoryEntry[],
  event: HistoryEntry,
  sameNode: boolean,
): boolean {
  if (actedSince(entries, event, sameNode)) return true;
  const monitors = entries.filter((entry) => entry.task === "monitor");
  const [monitor] = monitors;
  return (
    monitor !== undefined &&
    monitors.length === 1 &&
    monitor.rc === RC.notRunning &&
    monitor.status === STATUS.done &&
    compareEntries(monitor, event, sameNode) > 0
  );
}

/**
 * True if the history is empty or has only pending operations, so that a probe must determine the
 * resource's state.
 */
function isUnknown(entries: readonly HistoryEntry[]): boolean {
  return entries.every((entry) => entry.rc === RC.unknown);
}

/** Applies a successful migrate_to, unless later operations have made it irrelevant. */
export function applyDeparture(replay: Replay, entry: HistoryEntry): void {
  const migration = migrationOf(replay, entry);
  if (migration === null) return;
  const { resource } = replay;
  const { source, target, arrival } = migration;
  const movedOn = actedSince(migration.onSource, entry, true);
  const superseded = knownSince(migration.onTarget, arrival ?? entry, arrival !== null);
  if (movedOn && (arrival !== null || superseded)) return;
  replay.role = "Started";
  const taken = target.online && !superseded;
  if (arrival !== null && arrival.status !== STATUS.pending) {
    if (arrival.rc === RC.ok && arrival.status === STATUS.done) {
      replay.role = "Stopped";
      resource.danglingSources.push(source);
    } else if (taken) {
      addActive(replay.cluster, resource, target);
    } else {
      giveUpMigration(resource);
    }
    return;
  }
  if (taken) {
    if (isUnknown(migration.onTarget)) return;
    addActive(replay.cluster, resource, target);
    if (source.online) resource.partialMigration = { source, target };
  } else if (!movedOn) {
    giveUpMigration(resource);
  }
}

/** Marks the resource as failed because its location is unknown, which forces a stop and start. */
function giveUpMigration(resource: Resource): void {
  resource.failed = true;
  resource.mustStop = true;
  resource.mayMigrate = false;
}

/** Applies a failed migrate_to. The resource may have reached the target anyway. */
export function applyFailedDeparture(replay: Replay, entry: HistoryEntry): void {
  replay.role = "Started";
  const migration = migrationOf(replay, entry);
  if (migration === null) return;
  const { source, target, onSource, onTarget, arrival } = migration;
  const isProvisional = entry.element.attributes[PROVISIONAL_ATTRIBUTE] !== undefined;
  const isLater = (one: HistoryEntry): boolean => one.intervalMs === 0 && one.callId > entry.callId;
  if (isProvisional && onSource.some(isLater)) return;
  if (!isUnknown(onTarget) && !knownSince(onTarget, arrival ?? entry, arrival !== null)) {
    if (target.online) addActive(replay.cluster, replay.resource, target);
  } else if (!isProvisional && !actedSince(onSource, entry, true)) {
    replay.resource.danglingSources.push(source);
  }
}

/** Applies a failed migrate_from. The resource may still be active on the source. */
export function applyFailedArrival(replay: Replay, entry: HistoryEntry): void {
  replay.role = "Started";
  const migration = migrationOf(replay, entry);
  if (migration === null) return;
  const { source, onSource, departure } = migration;
  if (
    !isUnknown(onSource) &&
    !knownSince(onSource, departure ?? entry, departure !== null) &&
    source.online
  )
    addActive(replay.cluster, replay.resource, source);
}
