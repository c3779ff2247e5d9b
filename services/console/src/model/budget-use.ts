/** Compares the phases of a failover with the times that `quorate budget` allows. Pure. */
import type { Budget, ClusterEvent } from "@quorate/client";

export interface Phase {
  readonly name: string;
  readonly usedMs: number;
  /** Null if the current configuration has no budget for the phase. */
  readonly allowedMs: number | null;
}

/** Returns the phases of the failover that ended last, or none if no failover has ended. */
export function budgetUse(events: readonly ClusterEvent[], budget: Budget): readonly Phase[] {
  const slowest = events.findLast(({ type }) => type === "group.failover-completed");
  if (slowest === undefined) return [];
  const { resource, atMs, data } = slowest;
  const own = budget.resources.find((one) => one.resource === resource);
  const fencing = budget.fencing.find(({ node }) => node === data["from"]);
  const startsMs = own?.starts.reduce((sum, { maxMs }) => sum + maxMs, 0);
  // The event's own `fencingMs` is 0 after a manual confirmation
  const off = events.findLast(
    ({ type, node }) => node === data["from"] && /^fencing\.(?:succeeded|confirmed)$/.test(type),
  );
  const [silentMs, elapsedMs] = [Number(data["silentMs"] ?? 0), Number(data["elapsedMs"])];
  const startMs = Math.min(elapsedMs, Math.max(0, atMs - (off?.atMs ?? 0)));
  return [
    { name: "Detection", usedMs: silentMs, allowedMs: budget.noticeMs },
    { name: "Fencing", usedMs: elapsedMs - startMs, allowedMs: fencing?.maxMs ?? null },
    { name: `Start of ${resource}`, usedMs: startMs, allowedMs: startsMs ?? null },
    { name: "Total", usedMs: silentMs + elapsedMs, allowedMs: own?.maxMs ?? null },
  ].filter(({ usedMs }) => usedMs > 0);
}
