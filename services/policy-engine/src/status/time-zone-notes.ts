/** Notes in the status that rules are read in a zone that an administrator may not expect. */
import { abbreviatedZoneWarnings, isTimeZone, isUtc, timeZoneWarnings } from "@quorate/cib";
import type { Replica } from "@quorate/replica";

export function timeZoneNotes({ cib }: Pick<Replica, "cib">): string[] {
  const issues = [...timeZoneWarnings(cib.root, machineZone), ...abbreviatedZoneWarnings(cib.root)];
  return issues.map(({ message }) => message);
}

function machineZone(): string | null {
  const zone: string | undefined = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone === undefined || isUtc(zone) || !isTimeZone(zone) ? null : zone;
}
