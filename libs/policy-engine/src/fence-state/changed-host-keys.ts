/** The fence devices whose SSH host key has changed, and has not been accepted. */
import {
  type FenceDevice,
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
