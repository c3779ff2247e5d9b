/**
 * Finds a mount of the same disk that a given mount does not tolerate. Pure. Thousands of resources
 * may name one device, so each is compared with a few representatives, not with all the others.
 */
import type { PermittedNodes } from "@quorate/scheduler";
import type { Mount } from "./configured-mounts.ts";

export type PlacedMount = Mount & PermittedNodes;
export type RivalOf = (mount: PlacedMount) => PlacedMount | undefined;

/** One of the representatives of a kind may be the mount itself. */
const REPRESENTATIVES = 2;
/** No node has this name. */
const EVERY_NODE = "*";

/** A rival is certain if its device is the same disk, and the file system is known to suffer. */
export function certainRivals(candidates: readonly PlacedMount[]): RivalOf {
  const index = new Map<string, PlacedMount[]>();
  const keysOf = (mount: PlacedMount, kinds: readonly string[]): readonly string[] =>
    scopesOf(mount).flatMap((scope) => kinds.map((kind) => `${mount.disk.key}\n${scope}\n${kind}`));
  const ofSubvolume = ({ access, subvolume }: Mount): readonly string[] =>
    access === "subvolume" ? [`subvolume ${subvolume}`] : [];
  for (const mount of candidates) {
    const kinds = mount.access === "exclusive" ? ["exclusive"] : ofSubvolume(mount);
    for (const key of keysOf(mount, ["any", ...kinds])) represent(index, key, mount);
  }
  return (mount) => {
    const kinds = mount.access === "exclusive" ? ["any"] : ["exclusive", ...ofSubvolume(mount)];
    return otherAmong(index, keysOf(mount, kinds), mount);
  };
}

/** A rival is possible if it has the same device, and no exemption is known to apply. */
export function possibleRivals(candidates: readonly PlacedMount[]): RivalOf {
  const index = new Map<string, PlacedMount[]>();
  const keyOf = ({ disk, subvolume }: Mount): string => `${disk.key}\n${subvolume}`;
  /** For each disk, one mount of each of the first sets whose members tolerate each other. */
  const sets = new Map<string, PlacedMount[]>();
  for (const mount of candidates.filter(({ isCopy }) => !isCopy)) {
    if (mount.access === "subvolume") represent(index, keyOf(mount), mount);
    if (!sets.get(mount.disk.key)?.some((other) => areAlike(mount, other)))
      represent(sets, mount.disk.key, mount);
  }
  return (mount) => {
    if (mount.isCopy) return undefined;
    const others = sets.get(mount.disk.key) ?? [];
    return (
      others.find((other) => other.id !== mount.id && !areAlike(mount, other)) ??
      (mount.access === "subvolume" ? otherAmong(index, [keyOf(mount)], mount) : undefined)
    );
  };
}

/** Returns the nodes on which equal names are the same disk. */
function scopesOf({ disk, nodes, isCopy }: PlacedMount): readonly string[] {
  if (disk.kind === "wwid") return [EVERY_NODE];
  return disk.kind === "uuid" && !isCopy ? [EVERY_NODE, ...nodes] : nodes;
}

/** True if the mounts tolerate each other, unless they are of the same subvolume. */
function areAlike(one: PlacedMount, other: PlacedMount): boolean {
  if (one.access !== other.access) return false;
  if (one.access === "subvolume") return one.tie === other.tie;
  return one.access === "cluster" || one.access === "read-only";
}

function represent(index: Map<string, PlacedMount[]>, key: string, mount: PlacedMount): void {
  const known = index.get(key);
  if (known === undefined) index.set(key, [mount]);
  else if (known.length < REPRESENTATIVES) known.push(mount);
}

function otherAmong(
  index: ReadonlyMap<string, readonly PlacedMount[]>,
  keys: readonly string[],
  { id }: Mount,
): PlacedMount | undefined {
  return keys.flatMap((key) => index.get(key) ?? []).find((other) => other.id !== id);
}
