/** Times the retries of failed starts, and lists restart loops. Source: docs/adr/0054-retries.md. */
import { RETRY_LEVEL, type WallMs } from "@quorate/core";
import {
  type FailedStart,
  type FailedStarts,
  type Replica,
  hasFailCount,
  isStanding,
  nodeState,
  roleLostAtMs,
} from "@quorate/replica";
import type { Facts, Retry } from "./facts.ts";

type Source = Pick<Replica, "cib" | "notes" | "featureLevel">;

const FIRST_PAUSE_MS = 10_000;
/** Leaves a start some seconds of the two minutes, and puts a try at the tenth minute. */
const PAUSE_MS_MAX = 112_500;
/** Later, a person may be repairing the data. An array can take longer than that to boot. */
const LAST_TRY_MS = { ordinary: 10 * 60_000, disk: 60 * 60_000 };
/** The nodes are tried one after another. A try that is later than this is dropped. */
const LATE_MS_MAX = 60_000;

export function failureFacts(source: Source): Pick<Facts, "retries" | "restartLoops"> {
  const { cib, notes, featureLevel } = source;
  const restartLoops = [...notes.restartLoops.values()].filter(({ resource, node }) => {
    const state = nodeState(cib, node);
    return state !== null && hasFailCount(state, resource);
  });
  const noted = featureLevel < RETRY_LEVEL ? [] : [...notes.failedStarts];
  const retries = noted.flatMap(([id, known]) =>
    retriesOf(source, known, roleLostAtMs(source, id, known.role)),
  );
  return { retries, restartLoops };
}

/** `lostAtMs` is null while the resource serves. The oldest failure comes first. */
function retriesOf(source: Source, known: FailedStarts, lostAtMs: WallMs | null): readonly Retry[] {
  const standing = known.failures.filter((one) => isStanding(source, one));
  const isOfOutage = ({ failedAtMs }: FailedStart): boolean => failedAtMs >= (lostAtMs ?? Infinity);
  const isRefused = standing.some((one) => one.kind === "refusal" && isOfOutage(one));
  return standing.map((failure): Retry => {
    const { resource, node, kind } = failure;
    if (lostAtMs === null || isRefused || kind === "refusal" || kind === "timeout")
      return { resource, node };
    const sinceMs = Math.max(known.sinceMs, lostAtMs);
    const lastAtMs = sinceMs + LAST_TRY_MS[kind];
    const dueAtMs = isOfOutage(failure) ? nextTry(failure, { sinceMs, lastAtMs }) : lostAtMs;
    if (dueAtMs === null) return { resource, node };
    return { resource, node, times: { dueAtMs, lastAtMs, untilMs: lastAtMs + LATE_MS_MAX } };
  });
}

/** The times are fixed, so that slow failures do not stretch the series. */
function nextTry(
  { beganAtMs, failedAtMs }: FailedStart,
  { sinceMs, lastAtMs }: { readonly sinceMs: WallMs; readonly lastAtMs: WallMs },
): WallMs | null {
  if (beganAtMs >= lastAtMs) return null;
  let atMs = sinceMs + FIRST_PAUSE_MS;
  for (let pauseMs = 2 * FIRST_PAUSE_MS; atMs <= beganAtMs; pauseMs *= 2)
    atMs += Math.min(pauseMs, PAUSE_MS_MAX);
  return Math.max(Math.min(atMs, lastAtMs), failedAtMs + FIRST_PAUSE_MS);
}
