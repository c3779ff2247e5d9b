/**
 * Finds the conditions of `FAILED_STOP_RULES` that the log shows before a stop is sent.
 * Source: docs/internals/interlock.md.
 */
import type { XmlElement } from "@quorate/cib";
import { FAILED_STOP_LEVEL, type NodeName, type ResourceId } from "@quorate/core";
import { type Blocking, isRejection } from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import type { CopySource } from "./copy-state.ts";
import { doubtfulCopy } from "./doubtful-copies.ts";
import { hasFailedRetry } from "./failed-starts.ts";
import { holderDefinition } from "./holder-definitions.ts";
import type { DoubtfulCopy, Place } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { lastCallOf } from "./resource-activity.ts";
import { configuredId } from "./resource-index.ts";
import { historyOf, nodeState, resourceHistory } from "./status-section.ts";

const HARMLESS_STOPS: readonly number[] = [OCF_EXIT.ok, OCF_EXIT.neverRun, OCF_EXIT.stopBlocked];

/** An older DC would neither repeat a deferred stop, nor read a list of conditions. */
export function stopConditions(source: CopySource, place: Place): readonly Blocking[] {
  const doubt = doubtfulCopy(source, place);
  const noted: Blocking[] = doubt?.blocks == null ? [] : [doubt.blocks];
  if (source.featureLevel < FAILED_STOP_LEVEL) return noted;
  if (hasFailedRetry(source, place)) noted.push("failed-retry");
  const last = lastFailure(source, place);
  const lastStart = last?.isRejected === true ? "rejected" : "failed";
  const start = doubt?.followsStart ?? (last?.task === "start" ? lastStart : undefined);
  // No doubt is noted if a probe rejects a definition that has run before
  const isRejectedProbe = doubt === undefined && last?.task === "monitor" && last.isRejected;
  // Nor is one noted if a probe exits with 9, which a demotion follows.
  // The notes may lack what has run before an upgrade, so the copy's own history must agree
  const hasFailed = (doubt ?? start) !== undefined || isRejectedProbe || last?.task === "demote";
  const isUnseen = hasFailed && holderDefinition(source, place) === undefined;
  if (!isUnseen) return noted;
  const found: Partial<Record<Blocking, boolean>> = {
    "never-ran": !hasRun(source, place.resource),
    "rejected-start": start === "rejected",
    "failed-probe": doubt === undefined ? isRejectedProbe : isOnlyProbed(doubt),
    "fenced-before":
      source.notes.fencedStops.has(configuredId(place.resource)) ||
      (start !== undefined && callsElsewhere(source, place).some(mayCostNode)),
  };
  const names = Object.keys(found) as Blocking[];
  return [...noted, ...names.filter((name) => found[name])];
}

/**
 * True if the only evidence of the holder is a failed probe of a resource that has never run. That
 * probe says no more than that the definition is wrong, so a corrected one may overrule it.
 */
export function isMereTypo(source: CopySource, place: Place): boolean {
  const doubt = doubtfulCopy(source, place);
  if (doubt === undefined || source.featureLevel < FAILED_STOP_LEVEL) return false;
  if (!isOnlyProbed(doubt) || hasRun(source, place.resource)) return false;
  // A definition that works on another node is no typo
  return !callsElsewhere(source, place).some(
    (call) => Number(call["rc-code"]) === OCF_EXIT.notRunning && call["op-digest"] === doubt.digest,
  );
}

/** Call when the fencing of a node begins. The note ends when the resource runs again. */
export function noteFencedStops({ cib, notes }: Replica, node: NodeName): void {
  const state = nodeState(cib, node);
  for (const history of state === null ? [] : historyOf(state)) {
    if (isFatalStop(lastCallOf(history)?.attributes ?? {}))
      notes.fencedStops.add(configuredId(history.attributes["id"]!));
  }
}

type Call = XmlElement["attributes"];

/** Returns the resource's last call on each other node. */
function callsElsewhere({ cib, nodes }: CopySource, { resource, node }: Place): readonly Call[] {
  return [...nodes.keys()]
    .filter((other) => other !== node)
    .flatMap((other) => resourceHistory(cib, other, resource) ?? [])
    .map((history) => lastCallOf(history)?.attributes ?? {});
}

/** The instances of a clone fail together, before the first fencing has begun. */
function mayCostNode(call: Call): boolean {
  const isFailedStart = call["operation"] === "start" && Number(call["rc-code"]) !== OCF_EXIT.ok;
  return isFailedStart || isFatalStop(call);
}

function isFatalStop({ operation, "rc-code": rc }: Call): boolean {
  return operation === "stop" && !HARMLESS_STOPS.includes(Number(rc));
}

function hasRun({ notes }: CopySource, resource: ResourceId): boolean {
  const id = configuredId(resource);
  return notes.proven.has(id) || notes.lastRoles.has(id);
}

function isOnlyProbed({ isUnexpected, followsStart }: DoubtfulCopy): boolean {
  return isUnexpected && followsStart === undefined;
}

/** Returns the copy's last call if it has failed. A probe's "not running" is no failure. */
function lastFailure(
  { cib }: CopySource,
  { resource, node }: Place,
): { readonly task: string; readonly isRejected: boolean } | undefined {
  const history = resourceHistory(cib, node, resource);
  const { operation: task, "rc-code": code } = (history && lastCallOf(history))?.attributes ?? {};
  const rc = Number(code);
  const isAnswer = task === "monitor" && (rc === OCF_EXIT.notRunning || meansActive(rc));
  if (task === undefined || rc === OCF_EXIT.ok || isAnswer) return undefined;
  return { task, isRejected: isRejection(rc) };
}
