/**
 * Makes one incident of each period without quorum. The cluster records its events only when the
 * period has ended, so it takes the lost nodes for incidents of that moment. Pure.
 */
import type { ClusterEvent } from "@quorate/client";
import { eventPosition } from "@quorate/core";
import { silentSinceMs } from "./timeline.ts";

export const QUORUM_RESTORED = "quorum.restored";

interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The nodes' clocks differ, and a node that has rebooted is found lost only when it answers. */
const SLACK_MS = 5_000;
/** A service that starts later has been started by something else. */
const RESTART_MS = 10 * 60_000;

/** Tags the events of each outage with the position of its first one. `all` is in log order. */
export function withQuorumOutages(all: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const tags = new Map<ClusterEvent, string>();
  for (const period of periodsIn(all)) {
    const events = eventsOf(period, all);
    for (const event of events) tags.set(event, eventPosition(events[0]!));
  }
  return all.map((event) => (tags.has(event) ? { ...event, incident: tags.get(event)! } : event));
}

export function periodOf({ atMs, data }: ClusterEvent): Period {
  return { startMs: atMs - Number(data["durationMs"]), endMs: atMs };
}

export function isStopWithoutQuorum({ type, data }: ClusterEvent): boolean {
  return type === "resource.stopped" && data["reason"] === "no-quorum";
}

/** Leaves out the periods that ended before a node applied `no-quorum-policy`. */
function periodsIn(all: readonly ClusterEvent[]): readonly Period[] {
  const reported = all
    .filter(({ type, data }) => type === QUORUM_RESTORED && data["policy"])
    .map(periodOf)
    .toSorted((a, b) => a.startMs - b.startMs);
  const merged: Period[] = [];
  for (const period of reported) {
    const last = merged.at(-1);
    if (last === undefined || period.startMs > last.endMs) merged.push(period);
    else merged[merged.length - 1] = { ...last, endMs: Math.max(last.endMs, period.endMs) };
  }
  return merged;
}

function eventsOf({ startMs, endMs }: Period, all: readonly ClusterEvent[]): ClusterEvent[] {
  const isWithin = (atMs: number): boolean => atMs >= startMs && atMs <= endMs + SLACK_MS;
  const losses = all.filter(
    (one) =>
      one.type === "node.lost" &&
      one.atMs >= startMs &&
      silentSinceMs(one, all) <= endMs + SLACK_MS,
  );
  const merged = new Set(losses.flatMap(({ incident }) => incident ?? []));
  const stops = all.filter((one) => isStopWithoutQuorum(one) && isWithin(one.atMs));
  const restarts = stops.flatMap((stop) => restartAfter(stop, endMs, all) ?? []);
  const own = new Set([...losses, ...stops, ...restarts]);
  return all.filter(
    (one) =>
      own.has(one) ||
      merged.has(one.incident ?? "") ||
      (one.type === QUORUM_RESTORED && isWithin(one.atMs)),
  );
}

function restartAfter(
  stop: ClusterEvent,
  endMs: number,
  all: readonly ClusterEvent[],
): ClusterEvent | undefined {
  return all.find(
    ({ type, resource, atMs }) =>
      type === "resource.started" &&
      resource === stop.resource &&
      atMs > stop.atMs &&
      atMs <= endMs + RESTART_MS,
  );
}
