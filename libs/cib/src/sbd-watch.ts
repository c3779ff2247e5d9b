/**
 * The part of a watchdog notice that says which SBD mailboxes a node watches. Source:
 * docs/adr/0030-sbd.md.
 */

export interface SbdMailbox {
  /** The UUID in the device's header. */
  readonly uuid: string;
  readonly slot: number;
}

export interface SbdWatch {
  /**
   * The maximum time from a message on enough devices until a node without a lease is reset, or its
   * watchdog service is dead (see `waitAfterMessageMs`).
   */
  readonly resetsWithinMs: number;
  /** The number of devices that the node is configured with. */
  readonly deviceCount: number;
  /** One for each device on which the node has claimed a slot, sorted by UUID. */
  readonly mailboxes: readonly SbdMailbox[];
}

export const SBD_DEVICES_MAX = 3;

/** Returns how many devices must hold a message: 1 of 1, 2 of 2, or 2 of 3. */
export function sbdWritesNeeded(deviceCount: number): number {
  return Math.floor(deviceCount / 2) + 1;
}

/**
 * Returns how many clear mailboxes keep a node alive: 1 of 1, 1 of 2, or 2 of 3. Any such set
 * overlaps any set of `sbdWritesNeeded` devices.
 */
export function sbdReadsNeeded(deviceCount: number): number {
  return deviceCount - sbdWritesNeeded(deviceCount) + 1;
}

/** Returns `<resetsWithinMs>ms/<deviceCount>`, followed by `/<uuid>:<slot>` for each mailbox. */
export function sbdWatchText({ resetsWithinMs, deviceCount, mailboxes }: SbdWatch): string {
  const listed = mailboxes.map(({ uuid, slot }) => `/${uuid}:${slot}`);
  return `${resetsWithinMs}ms/${deviceCount}${listed.join("")}`;
}

/** Parses the output of `sbdWatchText`. Returns null for any other text. */
export function parseSbdWatch(text: string): SbdWatch | null {
  const match = /^([1-9]\d{0,8})ms\/([1-3])((?:\/[\da-f-]{36}:\d{1,3}){0,3})$/.exec(text);
  if (match === null) return null;
  const deviceCount = Number(match[2]);
  const mailboxes = Array.from(match[3]!.matchAll(/\/([^:]+):(\d+)/g), ([, uuid, slot]) => ({
    uuid: uuid!,
    slot: Number(slot),
  }));
  const isDistinct = new Set(mailboxes.map(({ uuid }) => uuid)).size === mailboxes.length;
  if (!isDistinct || mailboxes.length > deviceCount) return null;
  return { resetsWithinMs: Number(match[1]), deviceCount, mailboxes };
}
