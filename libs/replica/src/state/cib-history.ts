/**
 * The history of the configuration. Each revision stores the patch that undoes it, so past versions
 * are rebuilt from the current CIB, and the oldest revision can simply be dropped.
 */
import { type Cib, type CibVersion, type XmlElement, child, makeElement } from "@quorate/cib";
import { CIB_HISTORY_LEVEL, type LogIndex, type WallMs } from "@quorate/core";
import { type TreePatch, applyPatch, createPatch } from "./tree-patch.ts";

export interface CibRevision {
  /** The log entry that made the change. */
  readonly index: LogIndex;
  readonly atMs: WallMs;
  readonly by: string;
  /** Equals `version` if the change added a node, or removed one below feature level 7. */
  readonly previous: CibVersion;
  readonly version: CibVersion;
  /** A `TreePatch` of the configuration section as JSON, or "null" if only the version changed. */
  readonly undo: string;
}

/** A revision, with the configuration section before and after it. */
export interface RevisionContents {
  readonly revision: CibRevision;
  readonly before: XmlElement;
  readonly after: XmlElement;
}

export const CIB_REVISIONS_MAX = 1_000;
/** The limit for all patches together, in characters. The newest revision is always kept. */
export const CIB_HISTORY_LENGTH_MAX: number = 8 * 1_048_576;

interface History {
  readonly cib: Cib;
  /** Oldest first. */
  readonly cibHistory: readonly CibRevision[];
}

/** Adds a revision if the configuration or its version differs from that of `before`. */
export function recordRevision(
  replica: { readonly cib: Cib; readonly cibHistory: CibRevision[]; readonly featureLevel: number },
  before: Cib,
  author: Pick<CibRevision, "index" | "atMs" | "by">,
): void {
  const { cib, cibHistory, featureLevel } = replica;
  if (featureLevel < CIB_HISTORY_LEVEL) return;
  const patch = createPatch(configurationOf(cib), configurationOf(before));
  if (patch === null && isSameEpoch(cib.version, before.version)) return;
  const [previous, version] = [epochOf(before.version), epochOf(cib.version)];
  cibHistory.push({ ...author, previous, version, undo: JSON.stringify(patch) });
  let length = cibHistory.reduce((sum, { undo }) => sum + undo.length, 0);
  const isTooLong = (): boolean => length > CIB_HISTORY_LENGTH_MAX && cibHistory.length > 1;
  while (cibHistory.length > CIB_REVISIONS_MAX || isTooLong())
    length -= cibHistory.shift()!.undo.length;
}

/**
 * Returns the revisions, newest first. Each is rebuilt when it is read. Later changes of the
 * replica do not affect the result.
 */
export function revisionsOf({ cib, cibHistory }: History): Iterable<RevisionContents> {
  return rebuild(configurationOf(cib), cibHistory.toReversed());
}

/**
 * Returns the configuration section of a version, or null if the history does not have it. If nodes
 * were added or removed within the version, the result is its last state.
 */
export function configurationAt(history: History, version: CibVersion): XmlElement | null {
  if (isSameEpoch(history.cib.version, version)) return configurationOf(history.cib);
  if (!history.cibHistory.some(({ previous }) => isSameEpoch(previous, version))) return null;
  for (const { revision, before } of revisionsOf(history))
    if (isSameEpoch(revision.previous, version)) return before;
  return null;
}

/** True if the versions differ at most in `num_updates`, which counts status changes. */
export function isSameEpoch(a: CibVersion, b: CibVersion): boolean {
  return a.adminEpoch === b.adminEpoch && a.epoch === b.epoch;
}

function* rebuild(
  current: XmlElement,
  newestFirst: readonly CibRevision[],
): Generator<RevisionContents, undefined> {
  let after = current;
  for (const revision of newestFirst) {
    const patch = JSON.parse(revision.undo) as TreePatch | null;
    const before = patch === null ? after : applyPatch(after, patch);
    yield { revision, before, after };
    after = before;
  }
  return undefined;
}

function configurationOf({ root }: Cib): XmlElement {
  return child(root, "configuration") ?? makeElement("configuration");
}

function epochOf({ adminEpoch, epoch }: CibVersion): CibVersion {
  return { adminEpoch, epoch, numUpdates: 0 };
}
