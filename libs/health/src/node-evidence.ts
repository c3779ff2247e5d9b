/** Says what the nodes must be asked before a change can be validated. Pure. */
import type { DocumentPair } from "@quorate/cib";
import { type DeviceReport, changedDevices } from "./missing-devices.ts";
import { type BootSubject, changedBootSubjects } from "./preflight/boot-starts.ts";
import type { NodeAddress } from "./shared-addresses.ts";

/** The facts about the nodes that are needed to validate a change. */
export interface NodeEvidence {
  readonly nodeAddresses: readonly NodeAddress[];
  /** The answers about `questionAbout`, from each node that is online and runs resources. */
  readonly deviceReports: readonly DeviceReport[];
}

/** What the nodes are asked before a change. */
export interface NodeQuestion {
  readonly devices: readonly string[];
  readonly resources: readonly BootSubject[];
}

/** The most devices, and the most resources, in one question. */
export const DEVICES_MAX = 4_096;

/** Includes the previous devices. Returns null if there is nothing to ask. */
export function questionAbout(change: DocumentPair): NodeQuestion | null {
  const names = changedDevices(change).flatMap(({ name, previous }) => [name, previous]);
  const [devices, resources] = [[...new Set(names)], changedBootSubjects(change)];
  return devices.length + resources.length === 0 ? null : { devices, resources };
}
