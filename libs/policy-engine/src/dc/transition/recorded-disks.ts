/**
 * Keeps a resource on its file system: tells each start and probe which one its agent must find.
 * Source: docs/internals/disks.md.
 */
import { isProbe, isRecheck } from "@quorate/executor";
import { readDiskUse, usesDisk } from "@quorate/ocf";
import type { DiskRecord, Replica } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import { bindingRecord, minimumFor, requiring } from "../../resource-state/disk-terms.ts";
import type { DiskSurveys } from "./disk-surveys.ts";

export interface RecordContext {
  readonly replica: Replica;
  readonly diskSurveys: DiskSurveys;
}

/**
 * Returns the recorded disk if the start may mount only its UUID, or `pending` while the nodes are
 * asked about a replacement. `found` is the disk that its agent has just read.
 */
export function requiredDisk(
  start: OperationAction,
  found: string | undefined,
  { replica, diskSurveys }: RecordContext,
): DiskRecord | "any" | "pending" {
  const record = bindingRecord(replica, start);
  if (record === undefined) return "any";
  if (record.wasDisabled !== true) return record;
  // The agent first says what it finds, because its grant has the recorded disk
  if (found === undefined) return "any";
  const [before, now] = [readDiskUse(record.disk), readDiskUse(found)];
  if (before.uuid === now.uuid || (now.wwid !== undefined && now.wwid === before.wwid))
    return "any";
  const verdict = diskSurveys.verdictOn(start, { recorded: before.uuid, found: now.uuid });
  if (verdict === "pending") return verdict;
  return verdict === "confirmed" ? "any" : record;
}

/**
 * Makes a probe fail on another disk than the recorded one, so that no user starts there. After a
 * maintenance the users may already have written to it, so the cluster adopts that disk instead.
 */
export function withProbeTerms(graph: Graph, replica: Replica): Graph {
  if (replica.notes.diskRecords.size === 0) return graph;
  const actions = graph.actions.map((action) => {
    if (!isOperation(action) || !isProbe(action) || !usesDisk(action.agent)) return action;
    const record = bindingRecord(replica, action);
    if (record === undefined || (isRecheck(action) && record.wasDisabled !== true)) return action;
    const terms = { ...requiring(record.disk), ...minimumFor(replica, action, record.disk) };
    return { ...action, meta: { ...action.meta, ...terms } };
  });
  return { ...graph, actions };
}
