/**
 * Keeps a resource on its file system: tells each start and probe which one its agent must find.
 * Source: docs/internals/disks.md.
 */
import { type Operation, isProbe, isRecheck } from "@quorate/executor";
import { readDiskUse, usesDisk, uuidOf } from "@quorate/ocf";
import { type Replica, configuredId } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import {
  bindingRecord,
  minimumFor,
  ownDiskOf,
  requiring,
} from "../../resource-state/disk-terms.ts";
import type { DiskSurveys } from "./disk-surveys.ts";

export interface RecordContext {
  readonly replica: Replica;
  readonly diskSurveys: DiskSurveys;
}

export interface Candidate {
  /** The disk that the start gets, unless another resource has it. */
  readonly disk: string | undefined;
  /** Makes the start fail on any other file system. Otherwise the agent asks for that one. */
  readonly requirement?: Operation["meta"];
}

/**
 * Returns the disk for a start, or `pending` while the nodes are asked about a replacement. `isRead`
 * is true if the start's agent has just found the expected disk.
 */
export function candidateFor(
  start: OperationAction,
  { expected, isRead }: { readonly expected: string | undefined; readonly isRead: boolean },
  { replica, diskSurveys }: RecordContext,
): Candidate | "pending" {
  const record = bindingRecord(replica, start);
  if (record === undefined) return { disk: expected };
  const requirement = requiring(record.disk);
  const isSame = expected !== undefined && uuidOf(expected) === uuidOf(record.disk);
  const disk = isSame ? expected : record.disk;
  if (record.wasDisabled !== true) return { disk, requirement };
  if (isSame || !isRead) return { disk };
  const [before, now] = [readDiskUse(record.disk), readDiskUse(expected!)];
  if (now.wwid !== undefined && now.wwid === before.wwid) return { disk: expected };
  const verdict = diskSurveys.verdictOn(start, { recorded: before.uuid, found: now.uuid });
  if (verdict === "pending") return verdict;
  return verdict === "confirmed" ? { disk: expected } : { disk, requirement };
}

/** Adds the meta attributes that do not depend on a grant. */
export function withRecordedDisks(graph: Graph, replica: Replica): Graph {
  if (replica.notes.diskRecords.size === 0) return graph;
  const actions = graph.actions.map((action) => {
    if (!isOperation(action) || action.intervalMs > 0 || !usesDisk(action.agent)) return action;
    return { ...action, meta: { ...action.meta, ...termsOf(action, replica) } };
  });
  return { ...graph, actions };
}

/**
 * A probe fails on another disk than the recorded one, so that no user starts there. After the
 * resource's own maintenance its users may have written to that disk, so the cluster adopts it.
 */
function termsOf(action: OperationAction, replica: Replica): Operation["meta"] {
  const record = bindingRecord(replica, action);
  if (record === undefined) return {};
  const { disk, wasDisabled = false } = record;
  const own = ownDiskOf(replica, action);
  if (!isProbe(action)) return own;
  const wasUnwatched =
    isRecheck(action) && replica.notes.rechecks.primitives.has(configuredId(action.resource));
  if (wasUnwatched && !wasDisabled) return {};
  return { ...own, ...requiring(disk), ...minimumFor(replica, action, disk) };
}
