/** Recognizes a time zone such as BST, which means Bangladesh and not British Summer Time. */

/** Three-letter names that ICU accepts, although the tz database has no such zone. */
const ABBREVIATION = /^(?![CEMW]ET|[EHM]ST|PRC|RO[CK]|UTC|UCT|GMT)[A-Z]{3}$/i;

/** Returns null unless the zone is such an abbreviation. It must be valid, if it is given. */
export function zoneAbbreviationWarning(timeZone: string | undefined): string | null {
  if (timeZone === undefined || !ABBREVIATION.test(timeZone)) return null;
  // oxlint-disable-next-line no-restricted-globals -- the language and the zone are explicit
  const zone = new Intl.DateTimeFormat("en-US", { timeZone }).resolvedOptions().timeZone;
  return `${timeZone} is read as ${zone}; use the zone's full name, from \`timedatectl list-timezones\``;
}
