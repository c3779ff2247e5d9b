/**
 * Finds the disks that a change newly gives to two resources (docs/reference/disks.md).
 * Pure. It needs the whole CIB, because no constraint ties such resources to each other.
 */
import {
  type DocumentPair,
  type XmlElement,
  attribute,
  configuredNodes,
  makeCib,
  resourcesOf,
} from "@quorate/cib";
import { type PermittedNodes, permittedNodes, readState } from "@quorate/scheduler";
import type { ChangeConflict } from "../change-conflict.ts";
import { type Mount, configuredMounts } from "./configured-mounts.ts";
import { type Conflict, conflictText } from "./conflict-text.ts";
import { type PlacedMount, type RivalOf, certainRivals, possibleRivals } from "./rival-mounts.ts";

/** The mounts of the disks in question, before and after the change. */
interface Versions {
  readonly old: readonly PlacedMount[];
  readonly next: readonly PlacedMount[];
}

const FINDINGS_MAX = 10;

/** Returns the certain findings first. `after` must be a valid CIB. */
export function doubleMounts(change: DocumentPair, nowMs: number): readonly ChangeConflict[] {
  const versions = contestedMounts(change, nowMs);
  if (versions === null) return [];
  const conflicts = [
    ...newConflicts(versions, "both-enabled", certainConflicts).map((conflict): Conflict =>
      mayBeEarlierCopies(conflict, versions) ? { ...conflict, kind: "possible" } : conflict,
    ),
    ...handovers(versions, change, nowMs),
    ...newConflicts(versions, "clone", cloneConflicts),
  ];
  const named = new Set(conflicts.flatMap(({ mount, rival }) => [mount.id, rival.id]));
  const possible = newConflicts(versions, "possible", possibleConflicts);
  const all = [...conflicts, ...possible.filter(({ mount }) => !named.has(mount.id))];
  const findings = all.slice(0, FINDINGS_MAX).map((conflict) => ({
    message: conflictText(conflict),
    isCertain: conflict.kind !== "possible",
  }));
  if (all.length <= FINDINGS_MAX) return findings;
  const message = `${all.length - FINDINGS_MAX} more resources may mount a disk twice`;
  return [...findings, { message, isCertain: false }];
}

/** Returns null in the usual case that each disk has one resource, and reads no constraint then. */
function contestedMounts({ before, after }: DocumentPair, nowMs: number): Versions | null {
  const next = configuredMounts(after);
  if (next.length === 0) return null;
  const old = configuredMounts(before);
  const contested = new Set<string>();
  for (const [key, mounts] of Map.groupBy([...old, ...next], ({ disk }) => disk.key))
    if (mounts.some((one) => one.id !== mounts[0]!.id || isClonedDisk(one))) contested.add(key);
  if (contested.size === 0) return null;
  const placed = (root: XmlElement, all: readonly Mount[]): readonly PlacedMount[] => {
    const mounts = all.filter(({ disk }) => contested.has(disk.key));
    if (mounts.length === 0) return [];
    const permitted = permittedNodes(makeCib(root), nowMs);
    // A CIB file may list no nodes, and then has no constraint that could keep resources apart
    const anywhere = configuredNodes(root).length === 0 ? { nodes: [""] } : {};
    const nowhere: PermittedNodes = { nodes: [], tie: "" };
    return mounts.map((one) => ({ ...one, ...(permitted.get(one.id) ?? nowhere), ...anywhere }));
  };
  return { old: placed(before, old), next: placed(after, next) };
}

type Pair = Omit<Conflict, "kind">;

/** Reports a pair once, from the side of the resource that has changed. */
function newConflicts(
  { old, next }: Versions,
  kind: Conflict["kind"],
  pairsIn: (mounts: readonly PlacedMount[]) => readonly Pair[],
): readonly Conflict[] {
  const known = new Set(pairsIn(old).map(({ mount }) => claimOf(mount)));
  const added = pairsIn(next).filter(({ mount }) => !known.has(claimOf(mount)));
  const enabled = new Set(old.filter(({ isEnabled }) => isEnabled).map(claimOf));
  const configured = new Set(old.map(claimOf));
  const age = ({ mount }: Pair): number =>
    Number(enabled.has(claimOf(mount))) + Number(configured.has(claimOf(mount)));
  const named = new Set<string>();
  const conflicts: Conflict[] = [];
  for (const pair of added.toSorted((a, b) => age(a) - age(b))) {
    if (named.has(pair.mount.id)) continue;
    named.add(pair.rival.id);
    conflicts.push({ kind, ...pair });
  }
  return conflicts;
}

function certainConflicts(mounts: readonly PlacedMount[]): readonly Pair[] {
  const enabled = mounts.filter(({ isEnabled }) => isEnabled);
  return paired(enabled, certainRivals(enabled));
}

/** Copies of a disk that were configured before `uuid_is_shared` existed must remain usable. */
function mayBeEarlierCopies({ mount, rival }: Pair, { old }: Versions): boolean {
  if (mount.disk.kind !== "uuid" || mount.nodes.some((node) => rival.nodes.includes(node)))
    return false;
  const wasConfigured = (one: PlacedMount): boolean =>
    old.some((other) => claimOf(other) === claimOf(one));
  return wasConfigured(mount) && wasConfigured(rival);
}

function possibleConflicts(mounts: readonly PlacedMount[]): readonly Pair[] {
  const clones = mounts.filter((mount) => isClonedDisk(mount) && !isCertainClone(mount));
  return [...paired(mounts, possibleRivals(mounts)), ...paired(clones, (mount) => mount)];
}

function cloneConflicts(mounts: readonly PlacedMount[]): readonly Pair[] {
  const clones = mounts.filter((mount) => isClonedDisk(mount) && isCertainClone(mount));
  return paired(clones, (mount) => mount);
}

function isClonedDisk({ clone, access, hasOwnDisks, disk }: Mount): boolean {
  const isForOneNode = access === "exclusive" || access === "subvolume";
  return clone !== null && isForOneNode && (disk.kind === "wwid" || !hasOwnDisks);
}

/** The agents may start a read-only clone without `force_clones`, also on the nodes' own disks. */
function isCertainClone({ isEnabled, isReadOnly, disk }: Mount): boolean {
  return isEnabled && (disk.kind === "wwid" || !isReadOnly);
}

/**
 * Finds the resources that get a disk from one that still runs, as in a swap. Nothing orders the
 * start of the one after the stop of the other.
 */
function handovers(
  { old, next }: Versions,
  { before, after }: DocumentPair,
  nowMs: number,
): Conflict[] {
  const enabledIn = (mounts: readonly Mount[]): ReadonlySet<string> =>
    new Set(mounts.filter(({ isEnabled }) => isEnabled).map(claimOf));
  const [wasEnabled, isEnabled] = [enabledIn(old), enabledIn(next)];
  const takers = next.filter((one) => one.isEnabled && !wasEnabled.has(claimOf(one)));
  const leavers = old.filter((one) => !isEnabled.has(claimOf(one)));
  if (takers.length === 0 || leavers.length === 0) return [];
  const { resources } = readState(makeCib(before), nowMs);
  const active = new Set(
    resources.flatMap((one) => (one.runningOn.length > 0 ? one.configId : [])),
  );
  const holders = leavers.filter(({ id }) => active.has(id));
  const [existed, exists] = [primitiveIds(before), primitiveIds(after)];
  const ofAll = certainRivals(holders);
  const ofRemaining = certainRivals(holders.filter(({ id }) => exists.has(id)));
  // A new resource waits for the stop of every deleted one
  const rivalOf: RivalOf = (mount) => (existed.has(mount.id) ? ofAll : ofRemaining)(mount);
  return paired(takers, rivalOf).map((pair) => ({ kind: "handover", ...pair }));
}

function primitiveIds(root: XmlElement): ReadonlySet<string | null> {
  return new Set(resourcesOf(root).map((one) => attribute(one, "id")));
}

function paired(mounts: readonly PlacedMount[], rivalOf: RivalOf): readonly Pair[] {
  return mounts.flatMap((mount) => {
    const rival = rivalOf(mount);
    return rival === undefined ? [] : [{ mount, rival }];
  });
}

function claimOf({ id, disk, subvolume }: Mount): string {
  return `${id}\n${disk.key}\n${subvolume}`;
}
