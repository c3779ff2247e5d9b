/** Decides whether a database's disk is low on space. */

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** How much the WAL on this disk may still grow in normal operation. */
  readonly walGrowthBytes: number;
}

const FREE_SHARE_MIN = 0.1;
/** The free space of a database swings with each checkpoint, so a warning ends only well above. */
const HYSTERESIS = 1.25;

export function isLowOnSpace(disk: DiskSpace, wasLow: boolean): boolean {
  const needed = Math.max(disk.sizeBytes * FREE_SHARE_MIN, disk.walGrowthBytes);
  const margin = wasLow ? disk.sizeBytes * FREE_SHARE_MIN * (HYSTERESIS - 1) : 0;
  return disk.freeBytes < needed + margin;
}
