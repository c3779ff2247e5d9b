/** Positions and branches of the WAL, spelt as in the agent's record. */

/** The comment that the agent puts before the fork of each of its promotions. */
const GENERATION_TAG = /^# quorate generation (\d+)$/;
const FORK = /^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)(?:\s|$)/;

/** Returns the byte position of an LSN such as `0/3000028`, or null. */
export function positionOf(lsn: string): bigint | null {
  const [, high, low] = /^([0-9A-F]{1,8})\/([0-9A-F]{1,8})$/.exec(lsn) ?? [];
  return high === undefined ? null : (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

export function historyFileName(timeline: number): string {
  return `${timeline.toString(16).toUpperCase().padStart(8, "0")}.history`;
}

/** Returns `TIMELINE@FORK@GENERATION` for a timeline and the text of its history file. */
export function branchOf(timeline: number, history: string): string {
  let [origin, generation] = ["0/0@0", "0"];
  for (const line of history.split("\n")) {
    generation = GENERATION_TAG.exec(line)?.[1] ?? generation;
    const fork = FORK.exec(line)?.[2];
    if (fork !== undefined) [origin, generation] = [`${fork}@${generation}`, "0"];
  }
  return `${timeline}@${origin}`;
}
