/** Raises the cluster's feature level (see libs/core/src/feature-level.ts). */
import {
  DISK_RECORDS_LEVEL,
  DOCUMENTS_LEVEL,
  FAILED_STOP_LEVEL,
  INTERLOCK_LEVEL,
} from "@quorate/core";
import type { Command } from "../state/command.ts";
import { seedDiskRecords } from "../state/disk-records.ts";
import { noteEarlierDevices } from "../state/earlier-devices.ts";
import { draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { seedDeletions } from "../state/seed-deletions.ts";
import { seedLedger } from "../state/seed-ledger.ts";
import { noteEarlierUses } from "../state/used-copies.ts";

/**
 * The id of the request that sets a new cluster's feature level. All leaders use the same id, so
 * the request is applied only once.
 */
export const FIRST_LEVEL_REQUEST = "feature-level";

type RaiseLevel = Extract<Command, { kind: "featureLevel" }>;

export function applyFeatureLevel(replica: Replica, command: RaiseLevel): Applied {
  const { level, by, atMs, requestId } = command;
  if (level <= replica.featureLevel) return { events: [], error: null };
  const hadOwnLedger = replica.featureLevel < INTERLOCK_LEVEL;
  if (requestId !== FIRST_LEVEL_REQUEST) noteEarlierDevices(replica, level);
  if (replica.featureLevel < DISK_RECORDS_LEVEL && level >= DISK_RECORDS_LEVEL)
    seedDiskRecords(replica);
  if (replica.featureLevel < FAILED_STOP_LEVEL && level >= FAILED_STOP_LEVEL)
    noteEarlierUses(replica);
  replica.featureLevel = level;
  // The ledgers of the processes may differ, so all begin anew from the replicated state
  if (hadOwnLedger && level >= INTERLOCK_LEVEL) {
    seedLedger(replica);
    seedDeletions(replica);
  }
  const isNew = requestId === FIRST_LEVEL_REQUEST && level >= DOCUMENTS_LEVEL;
  if (isNew) replica.founding = atMs.toString(36);
  const message = `The cluster is now at feature level ${level} (${by}). Nodes can no longer be downgraded`;
  const about = { data: { level: String(level) } };
  const event = draft("quorum.feature-level", "info", atMs, message, about);
  return { events: [event], error: null };
}
