/** Notes in the status that rules are read in a zone that an administrator may not expect. */
import {
  TIME_ZONE,
  abbreviatedZoneWarnings,
  clusterValue,
  isTimeZone,
  isUtc,
  timeZoneWarnings,
} from "@quorate/cib";
import { TIME_ZONE_LEVEL } from "@quorate/core";
import type { Replica } from "@quorate/replica";

export function timeZoneNotes({
  cib,
  featureLevel,
}: Pick<Replica, "cib" | "featureLevel">): string[] {
  if (featureLevel < TIME_ZONE_LEVEL && clusterValue(cib, TIME_ZONE) !== null)
    return [`${TIME_ZONE} has no effect until you run \`quorate upgrade finish\`; rules use UTC`];
  const issues = [...timeZoneWarnings(cib.root, machineZone), ...abbreviatedZoneWarnings(cib.root)];
  return issues.map(({ message }) => message);
}

function machineZone(): string | null {
  const zone: string | undefined = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone === undefined || isUtc(zone) || !isTimeZone(zone) ? null : zone;
}
