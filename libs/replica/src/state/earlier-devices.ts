/**
 * The file system resources that were configured before the cluster counted their disks. Two of
 * them with one UUID may be copies that have always worked, so they are exempt until the `device`
 * or the UUID of either one changes. Source: docs/internals/disks.md.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import { DISK_LEVEL, DISK_RECORDS_LEVEL, type ResourceId } from "@quorate/core";
import { type ConfiguredDevices, configuredDevices } from "./configured-devices.ts";
import type { Replica } from "./replica.ts";

/** Call before the feature level of an existing cluster rises to `level`. */
export function noteEarlierDevices({ notes, cib, featureLevel }: Replica, level: number): void {
  for (const [id, devices] of configuredDevices(cib)) {
    const countedFrom = levelThatCounts(devices);
    const isReached = (one: number): boolean => featureLevel < one && level >= one;
    if (isReached(DISK_LEVEL) || isReached(countedFrom))
      notes.earlierDevices.set(id, textOf(devices));
  }
}

export function isEarlierDevice({ notes, cib, featureLevel }: Replica, id: ResourceId): boolean {
  if (notes.earlierDevices.has(id)) return true;
  const devices = configuredDevices(cib).get(id);
  return devices !== undefined && featureLevel < levelThatCounts(devices);
}

/** Call after every command. `before` is the CIB that the command has found. */
export function pruneEarlierDevices({ notes, cib, featureLevel }: Replica, before: Cib): void {
  if (featureLevel < DISK_LEVEL || notes.earlierDevices.size === 0) return;
  if (configurationOf(cib.root) === configurationOf(before.root)) return;
  for (const [id, text] of notes.earlierDevices) {
    const devices = configuredDevices(cib).get(id);
    if (devices === undefined || textOf(devices) !== text) notes.earlierDevices.delete(id);
  }
}

/** The executors of release 0.8.0 report no disks for the agents of other providers. */
function levelThatCounts({ provider }: ConfiguredDevices): number {
  return ["heartbeat", ""].includes(provider) ? DISK_RECORDS_LEVEL : DISK_LEVEL;
}

function textOf({ values }: ConfiguredDevices): string {
  return values.join("\n");
}
