/**
 * Applies a patch of the configuration. Its parts wait in the replicated state, and only the last
 * one changes the CIB, so a change of any size takes effect completely or not at all.
 */
import { CIB_PATCH_LEVEL, type QuorateErrorCode } from "@quorate/core";
import { type CibPatch, PATCH_PARTS_MAX, patchedCib, revisionIndex } from "../state/cib-patch.ts";
import type { Command } from "../state/command.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { storeChangedCib } from "./apply-cib.ts";

/** A further patch displaces the one that has waited longest for its next part. */
const STAGED_MAX = 3;
/** After this many entries without its next part, a patch counts as abandoned. */
const PART_DISTANCE_MAX = 5_000;

export function applyCibPatch(
  replica: Replica,
  command: Extract<Command, { kind: "cibPatch" }>,
): Applied {
  const { patchId, base, part, isLast, text, atMs, by, changes } = command;
  const { stagedPatches, featureLevel } = replica;
  if (featureLevel < CIB_PATCH_LEVEL)
    return refused("QUORATE_UNSAFE", `a patch needs feature level ${CIB_PATCH_LEVEL}`);
  const earlier = stagedPatches.get(patchId)?.texts ?? [];
  if (base !== revisionIndex(replica) || part !== earlier.length)
    return refused("QUORATE_CIB_STALE", "another client has changed the configuration meanwhile");
  if (part >= PATCH_PARTS_MAX)
    return refused("QUORATE_CIB_INVALID", "the change is too large for the log");
  stagedPatches.delete(patchId);
  if (!isLast) {
    stagedPatches.set(patchId, { index: replica.applied, texts: [...earlier, text] });
    if (stagedPatches.size > STAGED_MAX) stagedPatches.delete(stagedPatches.keys().next().value!);
    return { events: [], error: null };
  }
  const patch = JSON.parse([...earlier, text].join("")) as CibPatch;
  const about = { atMs, by, operation: patch, details: changes === "" ? {} : { changes } };
  return storeChangedCib(replica, patchedCib(replica.cib, patch), {
    ...about,
    sparesUsers: patch.sparesUsers === true,
  });
}

/** Drops the unfinished patches that are outdated or abandoned. Call after every command. */
export function pruneStagedPatches(replica: Replica): void {
  const { stagedPatches, applied } = replica;
  for (const [patchId, { index }] of stagedPatches) {
    if (index < revisionIndex(replica) || applied - index > PART_DISTANCE_MAX)
      stagedPatches.delete(patchId);
  }
}

function refused(code: QuorateErrorCode, message: string): Applied {
  return { events: [], error: { code, message } };
}
