/**
 * Tries a failed start again while its service runs nowhere. The failure is only overlooked, by a
 * trial, so the node stays banned in every plan in which the retry would disturb something.
 * Source: docs/adr/0054-retries.md.
 */
import { attribute, readOperationOption } from "@quorate/cib";
import type { ResourceId, WallMs } from "@quorate/core";
import { RETRY_META } from "@quorate/executor";
import type { NextTry } from "@quorate/health";
import { configuredId, resourceHistory } from "@quorate/replica";
import {
  type Amendment,
  type Cluster,
  type Decision,
  type Resource,
  cloneOf,
  isAvailable,
  leavesOf,
  leavesOfAll,
  mayChange,
  operationOptions,
  wholeOf,
  workingStateOf,
} from "@quorate/scheduler";
import { AWAITED_ATTRIBUTE, type Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import { type Place, type Retry, placesOf } from "../../snapshot/facts.ts";
import type { Draft, Ruling, Snapshot, Trial, Trials } from "./rule.ts";

const REASON = "its failed start is tried again";

/** A primitive that does not serve, and the nodes that are yet to be tried. */
interface Outage {
  readonly top: Resource;
  readonly retries: readonly Required<Retry>[];
}

/** A retry that has begun goes on, even if it is no longer due. */
export function overlookBegunRetries({ cib, facts }: Snapshot): readonly Amendment[] {
  const hasBegun = ({ resource, node }: Place): boolean =>
    resourceHistory(cib, node, resource)?.children.some(
      (entry) => attribute(entry, AWAITED_ATTRIBUTE) !== null,
    ) === true;
  return facts.retries.filter(hasBegun).map(overlooking);
}

export function trialsOfRetries(draft: Draft): Trials {
  const wanted = outagesOf(draft).map(({ top, retries }) => {
    const due = retries.filter(({ times }) => times.dueAtMs <= draft.nowMs);
    // The first instance that runs ends the outage, so a clone's nodes are tried together
    const together = top.kind === "clone" && due.length > 1 ? [due] : [];
    return [...together, ...due.map((one) => [one])].map((places) => trialOf(top, places));
  });
  return { wanted, guards: [], isGentle: true };
}

export function markRetries({ actions }: Graph, draft: Draft): Ruling {
  if (draft.facts.retries.length === 0) return {};
  const tried = placesOf(draft.tried.filter(isOverlooking));
  const marks = actions
    .filter(isOperation)
    .filter((one) => one.task === "start" && tried.has(one))
    .map(({ id }) => ({ action: id, meta: { [RETRY_META]: "true" } }));
  const times = outagesOf(draft).flatMap(({ retries }) => retries.map((one) => one.times));
  const recheckAtMs = times.map(({ dueAtMs, untilMs }) =>
    dueAtMs > draft.nowMs ? dueAtMs : untilMs + 1,
  );
  return { marks, recheckAtMs };
}

/** A try that is due, but not in the plan, is held by something else, and is not announced. */
export function nextTries(draft: Draft): readonly NextTry[] {
  return outagesOf(draft).flatMap(({ top, retries }) => {
    const coming = retries.map(({ times }) => times).filter(({ dueAtMs }) => dueAtMs > draft.nowMs);
    if (coming.length === 0) return [];
    const atMs: WallMs = Math.min(...coming.map(({ dueAtMs }) => dueAtMs));
    const lastAtMs = Math.max(atMs, ...coming.map((one) => one.lastAtMs));
    return { resource: top.id, atMs, lastAtMs };
  });
}

/** Returns the top-level resources whose retry is planned or in progress. */
export function triedResources(draft: Draft): readonly ResourceId[] {
  const tried = [...draft.tried.filter(isOverlooking), ...overlookBegunRetries(draft)];
  return tried.map(({ resource }) => topOf(draft.resources, resource));
}

function outagesOf({ facts, decision, nowMs }: Draft): readonly Outage[] {
  const open = facts.retries.flatMap(({ times, ...place }) =>
    times !== undefined && Math.max(nowMs, times.dueAtMs) <= times.untilMs
      ? { ...place, times }
      : [],
  );
  if (open.length === 0 || !decision.state.haveQuorum) return [];
  const cluster = workingStateOf(decision);
  const instances = Map.groupBy(leavesOfAll(cluster.resources), ({ configId }) => configId);
  return [...Map.groupBy(open, ({ resource }) => configuredId(resource))].flatMap(([id, all]) => {
    const leaves = instances.get(id) ?? [];
    if (leaves.length === 0 || !leaves.every((leaf) => mayRetry(cluster, leaf))) return [];
    if (leaves.some(serves)) return [];
    const top = wholeOf(leaves[0]!);
    return { top, retries: all.filter((one) => mayHost(cluster, leaves, one)) };
  });
}

/** An administrator who has said how failures are handled gets only that. */
function mayRetry(cluster: Cluster, leaf: Resource): boolean {
  if (!mayChange(leaf) || leaf.orphan || leaf.targetRole === "Stopped") return false;
  if (leaf.meta.has("migration-threshold") || leaf.failureTimeoutMs > 0) return false;
  const operations = [
    ...["start", "promote"].map((name) => ({ name, intervalMs: 0 })),
    ...leaf.operations.filter(({ enabled }) => enabled),
  ];
  return operations.every(({ name, intervalMs }) => {
    const onFail = operationOptions(cluster, leaf, name, intervalMs).meta.get("on-fail");
    return onFail === undefined || readOperationOption("on-fail", onFail) === "restart";
  });
}

/** A promotable clone serves only with a primary. */
function serves(leaf: Resource): boolean {
  if (cloneOf(leaf)?.clone?.promotable === true && leaf.targetRole !== "Unpromoted")
    return leaf.role === "Promoted" || leaf.nextRole === "Promoted";
  return leaf.assigned !== null || leaf.runningOn.length > 0;
}

/** The part of a group that runs keeps the rest on its node. */
function mayHost(cluster: Cluster, leaves: readonly Resource[], { node: name }: Place): boolean {
  const node = cluster.nodes.find((one) => one.name === name);
  if (node === undefined || !isAvailable(node)) return false;
  if (leaves.some(({ assigned, runningOn }) => assigned === node || runningOn.includes(node)))
    return false;
  const top = wholeOf(leaves[0]!);
  return top.kind !== "group" || leavesOf(top).every(({ assigned }) => (assigned ?? node) === node);
}

function trialOf(top: Resource, places: readonly Place[]): Trial {
  const tried = placesOf(places);
  return {
    amendments: places.map(overlooking),
    resources: [top.id],
    isMet: ({ graph }: Decision) =>
      graph.actions.filter(isOperation).some((one) => one.task === "start" && tried.has(one)),
  };
}

function isOverlooking({ kind }: Amendment): boolean {
  return kind === "overlook";
}

function overlooking({ resource, node }: Place): Amendment {
  return { kind: "overlook", resource, node, reason: REASON };
}
