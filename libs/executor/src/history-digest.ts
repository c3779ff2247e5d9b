/**
 * The digest with which a DC and an executor find out that the log has the executor's history.
 * Releases that compute it differently only send the whole history. Source: docs/adr/0006-claims.md.
 */
import type { ResourceId, SessionId } from "@quorate/core";
import { md5Hex } from "@quorate/ocf";
import type { OperationResult } from "./types.ts";

/** Identifies a result by fields that the CIB keeps too. */
export interface ResultIdentity {
  readonly resource: ResourceId;
  readonly callId: number;
  readonly rc: number;
  readonly changedAtSeconds: number;
}

/** Neither the order of the results nor a repetition matters. */
export function historyDigest(session: SessionId, results: readonly ResultIdentity[]): string {
  const lines = results.map(
    (one) => `${one.resource} ${one.callId} ${one.rc} ${one.changedAtSeconds}`,
  );
  return md5Hex([session, ...new Set(lines.sort())].join("\n"));
}

export function digestOfResults(session: SessionId, results: readonly OperationResult[]): string {
  const identities = results.map(({ operation: { resource }, callId, rc, rcChangedAtMs }) => {
    return { resource, callId, rc, changedAtSeconds: Math.floor(rcChangedAtMs / 1_000) };
  });
  return historyDigest(session, identities);
}
