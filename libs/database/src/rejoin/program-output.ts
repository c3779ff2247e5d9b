/** Reads the output of PostgreSQL's programs in the locale C. */
import { positionOf } from "../lineage.ts";
import type { Control, RewindResult } from "./ports.ts";

/** `pg_rewind --progress` prints this before its first write. */
const WILL_WRITE = /^pg_rewind: need to copy (\d+ MB) /m;
const NOTHING_TO_DO = /^pg_rewind: no rewind required$/m;
const EARLY_ERROR =
  /^pg_rewind: \w+: (could not find previous WAL record.*|connection to server .* failed.*)$/m;

/** Returns null if the output of `pg_controldata` is incomplete, or warns of a wrong checksum. */
export function parseControl(text: string): Control | null {
  const fields = new Map(
    text.matchAll(/^([^:\n]+): *(.*)$/gm).map(([, name, value]) => [name!, value!]),
  );
  const [system, timeline, bytes, checksums] = [
    "Database system identifier",
    "Latest checkpoint's TimeLineID",
    "Bytes per WAL segment",
    "Data page checksum version",
  ].map((name) => /^\d{1,20}$/.exec(fields.get(name) ?? "")?.[0]);
  if (fields.has("WARNING") || !system || !timeline || !bytes || !checksums) return null;
  const state = fields.get("Database cluster state");
  // A stop during a crash recovery records no position. pg_rewind would then read the WAL only as
  // far as the last checkpoint, and keep the pages that were changed after it.
  const replayed = positionOf(fields.get("Minimum recovery ending location") ?? "") ?? 0n;
  return {
    system,
    isShutDown: state === "shut down" || (state === "shut down in recovery" && replayed > 0n),
    checkpoint: positionOf(fields.get("Latest checkpoint location") ?? ""),
    checkpointTimeline: Number(timeline),
    logsHints: checksums !== "0" || fields.get("wal_log_hints setting") === "on",
    segmentBytes: BigInt(bytes),
  };
}

/** Returns null if `pg_rewind` has failed, and may have changed the data. */
export function parseRewind(code: number | null, output: string): RewindResult | null {
  const copied = WILL_WRITE.exec(output)?.[1];
  if (copied !== undefined) {
    const fork = /^pg_rewind: servers diverged at WAL location (\S+) /m.exec(output)?.[1] ?? "";
    return code === 0 ? { kind: "rewound", fork: positionOf(fork), copied } : null;
  }
  if (code === 0 && NOTHING_TO_DO.test(output)) {
    return { kind: "untouched", reason: "pg_rewind does not see the difference" };
  }
  const reason = EARLY_ERROR.exec(output)?.[1];
  return code === 1 && reason !== undefined ? { kind: "untouched", reason } : null;
}

/** Returns the last percentage in a part of the output of `pg_basebackup` or `pg_rewind`. */
export function parsePercent(output: string): number | null {
  const last = [...output.matchAll(/ kB \((\d{1,3})%\)/g)].at(-1);
  return last === undefined ? null : Math.min(Number(last[1]), 100);
}
