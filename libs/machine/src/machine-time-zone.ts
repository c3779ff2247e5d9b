/** Takes the cluster property `time-zone` from this machine. */
import {
  type Cib,
  type CibOperation,
  TIME_ZONE,
  addPropertyOperation,
  applyOperation,
  clusterOption,
  isTimeZone,
  isUtc,
} from "@quorate/cib";

/** Returns the name of this machine's time zone, or null if it is UTC or has no name. */
export function machineTimeZone(): string | null {
  const zone: string | undefined = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone === undefined || isUtc(zone) || !isTimeZone(zone) ? null : zone;
}

/** Returns the change that sets this machine's zone, or null if none is needed. */
export function timeZoneDefault(cib: Cib): CibOperation | null {
  const value = clusterOption(cib, TIME_ZONE) === null ? machineTimeZone() : null;
  return value === null ? null : addPropertyOperation(cib.root, { name: TIME_ZONE, value });
}

/** Returns a CIB whose rules mean what they mean to a Pacemaker on this machine. */
export function inMachineTimeZone(cib: Cib): Cib {
  const operation = timeZoneDefault(cib);
  const changed = operation === null ? null : applyOperation(cib, operation);
  return changed?.ok === true ? changed.value : cib;
}
