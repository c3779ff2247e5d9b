/** Identifies a preview by what it was based on, and by when it was made. */
import { createHash } from "node:crypto";
import { QuorateError, type WallMs } from "@quorate/core";

/** The cluster cannot see every change: a node that was checked to be off may have booted since. */
const VALID_MS = 5 * 60_000;

export function fingerprintOf(basis: unknown, atMs: WallMs): string {
  // Protobuf does not define the order of a map's entries
  const json = JSON.stringify(basis, (_key, value: unknown) =>
    value instanceof Map ? [...value].toSorted(([a], [b]) => (a < b ? -1 : 1)) : value,
  );
  return `${Math.floor(atMs)}.${createHash("sha256").update(json).digest("base64url")}`;
}

/** @throws QuorateError QUORATE_CIB_STALE */
export function requireFresh(fingerprint: string, basis: unknown, nowMs: WallMs): void {
  const atMs = Number.parseInt(fingerprint, 10);
  const isSame = fingerprint === fingerprintOf(basis, atMs);
  if (isSame && Math.abs(nowMs - atMs) <= VALID_MS) return;
  const why = isSame
    ? "the preview is older than 5 minutes"
    : "the cluster has changed since the preview";
  throw new QuorateError("QUORATE_CIB_STALE", `${why}, so nothing was done`);
}
