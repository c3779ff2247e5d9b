/** Tells a reboot of one machine from a boot of another machine under the same node name. */

/** Each field is a hash, and is absent if the machine has no such id that outlasts a reboot. */
export interface MachineIdentity {
  /** The firmware's system UUID. */
  readonly firmware?: string;
  /** `/etc/machine-id`. */
  readonly machineId?: string;
}

/**
 * Compares the firmware UUIDs if both are known, and otherwise the machine ids. A new installation
 * on the same hardware is therefore the same machine, and a copied disk is not.
 */
export function compareMachines(
  one: MachineIdentity | undefined,
  other: MachineIdentity | undefined,
): "same" | "different" | "unknown" {
  for (const kind of ["firmware", "machineId"] as const) {
    if (one?.[kind] === undefined || other?.[kind] === undefined) continue;
    return one[kind] === other[kind] ? "same" : "different";
  }
  return "unknown";
}
