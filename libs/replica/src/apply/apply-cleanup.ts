/** Applies the log command `cleanup`, which clears failures and makes probes due. */
import { type XmlElement, attribute } from "@quorate/cib";
import {
  CLEANED_HISTORY_LEVEL,
  DISK_RECORDS_LEVEL,
  INTERLOCK_LEVEL,
  type NodeName,
  type ResourceId,
  UNVERIFIED_LEVEL,
} from "@quorate/core";
import { withCleanupMarks } from "../state/cleaned-history.ts";
import type { Command } from "../state/command.ts";
import { acceptDisk } from "../state/disk-records.ts";
import { withoutFailedStarts } from "../state/drill-state.ts";
import { draft } from "../state/event-draft.ts";
import { failedResource } from "../state/failed-monitors.ts";
import { cleanUpFailedStarts } from "../state/failed-starts.ts";
import { forgetFailures } from "../state/failure-streaks.ts";
import { type Holder, holdersOf, removeHolders } from "../state/holder-ledger.ts";
import { markLocally } from "../state/local-marks.ts";
import { type Applied, type Replica, isLost } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";
import { withoutLock } from "../state/shutdown-locks.ts";
import {
  changeNodeState,
  historyOf,
  lastFailureOf,
  nodeState,
  transientAttributes,
  withHistory,
  withTransientAttributes,
} from "../state/status-section.ts";
import { outlookOf } from "../state/stop-outlook.ts";
import {
  asUnverified,
  mayBeActive,
  withoutFailures,
  withoutRecurring,
} from "../state/unverified-history.ts";

type Cleanup = Extract<Command, { kind: "cleanup" }>;

export function applyCleanup(replica: Replica, command: Cleanup): Applied {
  const { resource, node, by, atMs } = command;
  if (node !== null && !replica.nodes.has(node))
    return { events: [], error: { code: "QUORATE_NOT_FOUND", message: `no node ${node}` } };
  const { topOf } = resourceIndex(replica);
  const names = [...replica.nodes.keys()];
  const hasHistory = (name: NodeName): boolean => coveredOn(replica, name, command).length > 0;
  const ended = endsHolders(replica, command) ? coveredHolders(replica, command) : [];
  removeHolders(
    replica.ledger,
    ended.filter((one) => one.grant === undefined && !awaitsStop(replica, command, one.node)),
  );
  const wasHeld = replica.featureLevel >= INTERLOCK_LEVEL && ended.length > 0;
  if (!topOf.has(resource) && !names.some(hasHistory) && !wasHeld)
    return { events: [], error: { code: "QUORATE_NOT_FOUND", message: `no resource ${resource}` } };
  forgetFailures(replica, (id) => covers(replica, command, id), node);
  cleanUpFailedStarts(replica, (id) => covers(replica, command, id), node);
  for (const [id, lost] of replica.notes.lostCopies)
    if (covers(replica, command, id) && (node ?? lost) === lost)
      replica.notes.lostCopies.delete(id);
  const top = topOf.get(resource) ?? resource;
  replica.drills = withoutFailedStarts(replica.drills, { resource: top, node });
  for (const name of node === null ? names : [node])
    if (nodeState(replica.cib, name) !== null) cleanUpNode(replica, name, command);
  if (command.acceptedUuid !== undefined) acceptDisk(replica, resource, command.acceptedUuid);
  const message = `${by} ${actionText(command)} on ${node ?? "all nodes"}`;
  const about = { resource, ...(node === null ? {} : { node }), data: {} };
  return { events: [draft("resource.cleaned-up", "info", atMs, message, about)], error: null };
}

function actionText({ resource, confirmsStop, acceptedUuid }: Cleanup): string {
  if (confirmsStop) return `confirmed that ${resource} is stopped`;
  if (acceptedUuid === undefined) return `cleaned up ${resource}`;
  return `accepted ${acceptedUuid === "" ? "any disk" : `the disk ${acceptedUuid}`} for ${resource}`;
}

/** Returns why the leader must refuse a cleanup, or null. */
export function cleanupRefusal(replica: Replica, command: Cleanup): string | null {
  if (command.acceptedUuid !== undefined && replica.featureLevel < DISK_RECORDS_LEVEL)
    return "the cluster records no disks before `quorate upgrade finish`";
  return command.confirmsStop === true ? confirmationRefusal(replica, command) : null;
}

function confirmationRefusal(replica: Replica, command: Cleanup): string | null {
  const { resource, node } = command;
  if (node === null) return `name the node on which ${resource} is stopped`;
  if (isLost(replica, node))
    return (
      `${node} is lost, and may still start ${resource}. ` +
      `Power it off, then run \`quorate fence confirm ${node}\``
    );
  const granted = coveredHolders(replica, command).find(({ grant }) => grant !== undefined);
  if (granted === undefined) return null;
  return `${granted.resource} is being started on ${node}. Check again when that has ended`;
}

function endsHolders(replica: Replica, { resource, confirmsStop }: Cleanup): boolean {
  return confirmsStop === true || !resourceIndex(replica).topOf.has(configuredId(resource));
}

/** The stop of a deleted resource may be running, so forgetting it would free its disk too early. */
function awaitsStop(replica: Replica, command: Cleanup, node: NodeName): boolean {
  if (replica.featureLevel < INTERLOCK_LEVEL) return false;
  const deleted = replica.deletions
    .flatMap(({ primitives }) => primitives)
    .find(({ id }) => id === configuredId(command.resource));
  if (deleted === undefined || command.confirmsStop === true) return false;
  return coveredHolders(replica, { ...command, node }).some(
    (one) => outlookOf(replica, deleted, one) === "stopping",
  );
}

function coveredHolders(replica: Replica, command: Cleanup): readonly Holder[] {
  const { resource, node } = command;
  return (resourceIndex(replica).primitivesOf.get(resource) ?? [resource])
    .flatMap((id) => holdersOf(replica.ledger, id))
    .filter((one) => (node ?? one.node) === one.node && covers(replica, command, one.resource));
}

function cleanUpNode(replica: Replica, node: NodeName, command: Cleanup): void {
  const { featureLevel } = replica;
  const record = replica.nodes.get(node)!;
  const covered = new Set(coveredOn(replica, node, command));
  const keeps = keepsState(replica, command) || awaitsStop(replica, command, node);
  const kept = keeps ? [...covered].filter(hasEntries) : [];
  const replicated = new Set(featureLevel >= UNVERIFIED_LEVEL ? kept : []);
  const erased = kept.filter((one) => !replicated.has(one)).map(lastKnown);
  const isForgotten = (one: XmlElement): boolean => !keeps && covers(replica, command, idOf(one));
  markLocally(replica, node, erased.map(withoutRecurring), isForgotten);
  // The next DC's claim must not bring back a holder that the administrator has ended
  const isOverruled =
    featureLevel >= INTERLOCK_LEVEL &&
    (command.confirmsStop === true || (!keeps && command.deletesHistory !== true));
  // The executor may have an old failure that the CIB has dropped. Once a probe has replaced the
  // start that followed it, that failure would look unrecovered

  const marked = [...covered].filter(
    (one) =>
      (isOverruled && hasEntries(one)) ||
      lastFailureOf(one) !== null ||
      (replicated.has(one) && mayBeActive(one)),
  );
  if (featureLevel >= CLEANED_HISTORY_LEVEL)
    replica.nodes.set(node, withCleanupMarks(record, marked, featureLevel));
  replica.cib = changeNodeState(replica.cib, node, (state) => {
    const histories = historyOf(state)
      .filter((one) => !covered.has(one) || replicated.has(one))
      .map((one) => (covered.has(one) ? lastKnown(one) : one));
    const attributes = [...transientAttributes(state)].filter(
      ([name]) => !covers(replica, command, failedResource(name) ?? ""),
    );
    const after = covered.size === 0 ? state : withHistory(state, histories);
    return withTransientAttributes(after, new Map(attributes));
  });
}

function lastKnown(history: XmlElement): XmlElement {
  return asUnverified(withoutLock(withoutFailures(history)));
}

/** The cleanup of a deleted resource is the request to forget it, unless it `awaitsStop`. */
function keepsState(replica: Replica, { resource, deletesHistory }: Cleanup): boolean {
  return deletesHistory !== true && resourceIndex(replica).topOf.has(configuredId(resource));
}

/** The id of a group or clone covers all its members and instances. */
function covers(replica: Replica, { resource }: Cleanup, id: ResourceId): boolean {
  const primitives = resourceIndex(replica).primitivesOf.get(resource) ?? [];
  return id === resource || primitives.includes(configuredId(id));
}

function coveredOn(replica: Replica, node: NodeName, command: Cleanup): readonly XmlElement[] {
  const state = nodeState(replica.cib, node);
  const all = state === null ? [] : historyOf(state);
  return all.filter((history) => covers(replica, command, idOf(history)));
}

function hasEntries({ children }: XmlElement): boolean {
  return children.length > 0;
}

function idOf(history: XmlElement): ResourceId {
  return attribute(history, "id") ?? "";
}
