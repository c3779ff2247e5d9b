/**
 * At a system's shutdown, leaves enough time to stop the guests that have not migrated. The node
 * would otherwise be fenced. Source: docs/reference/live-migration.md.
 */
import type { WallMs } from "@quorate/core";
import { unplannedStops } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import {
  type OperationAction,
  TIMEOUT_DEFAULT_MS,
  isOperation,
} from "../../io/action-to-operation.ts";
import { LEAVE_LIMIT_MS, systemShutdownSinceMs } from "../../node-state/leave-request.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

interface Window {
  readonly migration: OperationAction;
  /** The migration must begin before this time. */
  readonly closesAtMs: WallMs;
  readonly timeoutMs: number;
}

/** For the probes after a failure, and for the stops of the resources that the guests use. */
const RESERVE_MS = 60_000;

export function stopsBeforeDeadline(draft: Draft): readonly Restriction[] {
  const reason = "its node shuts down, and no time is left for a migration";
  return windowsOf(draft.decision.graph, draft)
    .filter(({ closesAtMs }) => draft.nowMs >= closesAtMs)
    .map(({ migration: { resource, node } }) => ({ kind: "stop", resource, node, reason }));
}

/** A migration may wait for its turn, so the planner runs again when its window closes. */
export function limitLastMigrations(graph: Graph, draft: Draft): Ruling {
  const open = windowsOf(graph, draft).filter(({ closesAtMs }) => draft.nowMs < closesAtMs);
  return {
    marks: open.map(({ migration, timeoutMs }) => ({
      action: migration.id,
      meta: { timeout: String(timeoutMs) },
      timeoutMs,
    })),
    recheckAtMs: open.map(({ closesAtMs }) => closesAtMs),
  };
}

/** One migration gets at most three quarters of the time, so that others can begin after it. */
function windowsOf({ actions }: Graph, { cib, nowMs, unrestricted }: Draft): readonly Window[] {
  const migrations = actions.filter(({ task }) => task === "migrate_to").filter(isOperation);
  if (migrations.length === 0) return [];
  const stopOf = unplannedStops(unrestricted);
  return migrations.flatMap((migration) => {
    const sinceMs = systemShutdownSinceMs(cib, migration.node, nowMs);
    if (sinceMs === null) return [];
    const stopMs =
      stopOf(migration.resource, migration.node)?.action.timeoutMs || TIMEOUT_DEFAULT_MS;
    // A stop with a very long timeout might not fit even now, and must not cost the migration
    const spanMs = LEAVE_LIMIT_MS - RESERVE_MS - Math.min(stopMs, LEAVE_LIMIT_MS / 2);
    const timeoutMs = Math.min(
      migration.timeoutMs || TIMEOUT_DEFAULT_MS,
      Math.floor(spanMs * 0.75),
    );
    return { migration, timeoutMs, closesAtMs: sinceMs + spanMs - timeoutMs };
  });
}
