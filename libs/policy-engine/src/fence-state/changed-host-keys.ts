/** The fence devices whose SSH host key has changed, and has not been accepted. */
import {
  type FenceDevice,
  type FenceLevel,
  type HostKey,
  type HostKeys,
  HOST_KEYS_DOCUMENT,
  changedHostKey,
  fenceDevices,
  parseHostKeys,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";

export interface ChangedHostKey extends HostKey {
  readonly device: FenceDevice;
}

export function clusterHostKeys({ documents }: Pick<Replica, "documents">): HostKeys {
  return parseHostKeys(documents.get(HOST_KEYS_DOCUMENT)?.text);
}

/** In CIB order. */
export function changedHostKeys(
  replica: Pick<Replica, "cib" | "documents">,
): readonly ChangedHostKey[] {
  const keys = clusterHostKeys(replica);
  if (keys.size === 0) return [];
  return fenceDevices(replica.cib.root).flatMap((device) => {
    const record = changedHostKey(keys, device);
    return record === null ? [] : { ...record, device };
  });
}

/**
 * Moves the levels that need a device with a changed key behind the others, and such a device
 * behind its alternatives. Its password is then sent only if no other device works.
 */
export function withChangedKeysLast(
  replica: Pick<Replica, "documents">,
  plan: readonly FenceLevel[],
): readonly FenceLevel[] {
  const keys = clusterHostKeys(replica);
  const isChanged = (device: FenceDevice): boolean => changedHostKey(keys, device) !== null;
  const needsChanged = (level: FenceLevel): boolean => level.some((part) => part.every(isChanged));
  const withLast = <T>(items: readonly T[], isLast: (item: T) => boolean): readonly T[] =>
    items.toSorted((a, b) => Number(isLast(a)) - Number(isLast(b)));
  return withLast(plan, needsChanged).map((level) =>
    level.map((part) => withLast(part, isChanged)),
  );
}
