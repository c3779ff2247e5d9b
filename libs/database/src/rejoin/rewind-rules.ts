/**
 * Decides whether a rewind provably drops no commit that was acknowledged to a client with the
 * standbys' confirmation. Source: docs/internals/postgresql-proof.md.
 */
import { type Result, err, ok } from "@quorate/core";
import type { Branch, CommitRule } from "../lineage.ts";
import type { Copy, Source } from "./ports.ts";

export interface RewindPlan {
  readonly fork: bigint;
  /** The branches of the local copy. */
  readonly lineage: readonly Branch[];
  readonly segmentBytes: bigint;
}

/** The error is the reason for a full copy. */
export function planRewind(copy: Copy, source: Source): Result<RewindPlan, string> {
  const { control, branches } = copy;
  if (copy.isHalfRewound) return err("an earlier rewind was interrupted");
  if (control === null || branches.length === 0) return err("its data cannot be read");
  if (!copy.isIntact) return err("it was restored, or has run outside the cluster");
  if (!control.logsHints) return err("it has neither data checksums nor wal_log_hints");
  if (!control.isShutDown && !copy.hasCrashedAsPrimary) return err("it has crashed as a standby");

  // Two promotions can share a timeline and a fork, which pg_rewind cannot tell apart
  const lineage = source.lineage.slice(0, branches.length);
  const later = source.lineage.slice(branches.length);
  if (later.length === 0 || lineage.some(({ name }, index) => name !== branches[index])) {
    return err("the primary does not descend from its timeline");
  }
  // A generation without a timeline may have lost commits too: an interrupted promotion has one
  const { generation } = lineage.at(-1)!;
  const isLossless = later.every(
    (branch, index) => branch.lossless !== null && branch.generation === generation + index + 1,
  );
  if (!isLossless || !source.isProven || source.generation !== generation + later.length) {
    return err("a later promotion is not known to have kept every commit");
  }
  if (copy.rule?.servers.includes("+") === true) {
    return err("a wildcard lets unknown servers confirm its commits");
  }
  if (copy.rule === null || !isAtLeastAsStrict(copy.rule, later[0]!.lossless!)) {
    return err("its settings for synchronous commits differ from the recorded ones");
  }
  return ok({ fork: later[0]!.fork, lineage, segmentBytes: control.segmentBytes });
}

/** The record learns of changed settings only at the next monitor, which may never have run. */
function isAtLeastAsStrict(rule: CommitRule, recorded: CommitRule): boolean {
  const known = new Set(recorded.servers.map((name) => name.toLowerCase()));
  return rule.acks >= recorded.acks && rule.servers.every((name) => known.has(name.toLowerCase()));
}
