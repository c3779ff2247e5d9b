/**
 * Times the retries of failed starts, and lists restart loops. Source: docs/adr/0054-retries.md.
 */
import { RETRY_LEVEL, type ResourceId, type WallMs } from "@quorate/core";
import { type FailedStart, type Replica, isStanding, roleLostAtMs } from "@quorate/replica";
import type { Facts, Retry } from "./facts.ts";

type Source = Pick<Replica, "cib" | "notes" | "featureLevel">;

const FIRST_PAUSE_MS = 10_000;
/**
 * Just under 2 minutes, so that a short start completes within that time. It also makes the eighth
 * try fall on the tenth minute.
 */
const PAUSE_MS_MAX = 112_500;
/** Later, a person may be repairing the data. An array can take longer than that to boot. */
const LAST_TRY_MS = { ordinary: 10 * 60_000, disk: 60 * 60_000 };
/** The nodes are tried one after another. A try that is later than this is dropped. */
const LATE_MS_MAX = 60_000;

/** `skipped` says when a look last kept each resource from being tried. */
export function failureFacts(
  source: Source,
  skipped: ReadonlyMap<ResourceId, WallMs> = new Map(),
): Pick<Facts, "retries" | "restartLoops"> {
  const { notes, featureLevel } = source;
  const noted = featureLevel < RETRY_LEVEL ? [] : [...notes.failedStarts];
  const retries = noted.flatMap(([id, { role, refusal, failures }]) => {
    const lostAtMs = roleLostAtMs(source, id, role);
    const isOpen = lostAtMs !== null && (refusal === undefined || refusal.failedAtMs < lostAtMs);
    return failures
      .filter((failure) => isStanding(source, failure))
      .map((failure): Retry => {
        const { resource, node } = failure;
        const times =
          isOpen && timesOf(failure, { lostAtMs, skippedAtMs: skipped.get(resource) ?? -1 });
        return { resource, node, ...(times && { times }) };
      });
  });
  const restartLoops = Array.from(notes.restartLoops.values(), ({ resource, node }) => ({
    resource,
    node,
  }));
  return { retries, restartLoops };
}

function timesOf(
  { kind, beganAtMs, failedAtMs, sinceMs: ownSinceMs }: FailedStart,
  { lostAtMs, skippedAtMs }: { readonly lostAtMs: WallMs; readonly skippedAtMs: WallMs },
): Retry["times"] {
  if (kind === "refusal" || kind === "timeout") return undefined;
  const sinceMs = Math.max(ownSinceMs, lostAtMs);
  const lastAtMs = sinceMs + LAST_TRY_MS[kind];
  const triedAtMs = Math.max(beganAtMs, skippedAtMs);
  if (triedAtMs >= lastAtMs) return undefined;
  // A node that failed before the outage began is tried at once
  const dueAtMs =
    Math.max(failedAtMs, skippedAtMs) < lostAtMs
      ? lostAtMs
      : Math.max(Math.min(nextTry(sinceMs, triedAtMs), lastAtMs), failedAtMs + FIRST_PAUSE_MS);
  return { dueAtMs, lastAtMs, untilMs: lastAtMs + LATE_MS_MAX };
}

/** The times are fixed, so that slow failures do not stretch the series. */
function nextTry(sinceMs: WallMs, triedAtMs: WallMs): WallMs {
  let atMs = sinceMs + FIRST_PAUSE_MS;
  for (let pauseMs = 2 * FIRST_PAUSE_MS; atMs <= triedAtMs; pauseMs *= 2)
    atMs += Math.min(pauseMs, PAUSE_MS_MAX);
  return atMs;
}
