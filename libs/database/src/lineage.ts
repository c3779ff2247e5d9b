/** Positions and branches of the WAL, spelt as in the agent's record. */

/** The comment that the agent puts before the fork of each of its promotions. */
const GENERATION_TAG = /^# quorate generation (\d+)$/;
const LOSSLESS_TAG = /^# quorate lossless ([1-9]\d*) ([1-9]\d*) (\S+)$/;
const FORK = /^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)(?:\s|$)/;

/** A commit waits until `acks` of the `servers` other than the primary have it on disk. */
export interface CommitRule {
  readonly acks: number;
  readonly servers: readonly string[];
}

export interface Branch extends Tag {
  /** `TIMELINE@FORK@GENERATION` */
  readonly name: string;
  readonly timeline: number;
  readonly fork: bigint;
}

interface Tag {
  /** 0 if the agent did not promote. */
  readonly generation: number;
  /** Set if the promotion provably kept each commit that the previous generation acknowledged. */
  readonly lossless: CommitRule | null;
}

type Origin = Tag & { readonly fork: string };

const UNTAGGED: Tag = { generation: 0, lossless: null };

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
  return lineageOf(timeline, history).at(-1)!.name;
}

/** Returns a timeline's ancestors and itself, oldest first. */
export function lineageOf(timeline: number, history: string): readonly Branch[] {
  const branches: Branch[] = [];
  let origin: Origin = { fork: "0/0", ...UNTAGGED };
  let tag = UNTAGGED;
  for (const line of history.split("\n")) {
    const [, parent, fork] = FORK.exec(line) ?? [];
    if (fork === undefined) {
      tag = tagAfter(line, tag);
      continue;
    }
    branches.push(branchFrom(Number(parent), origin));
    origin = { fork, ...tag };
    tag = UNTAGGED;
  }
  return [...branches, branchFrom(timeline, origin)];
}

/** Returns the file with a position. A fork begins a new file that repeats its segment's start. */
export function segmentName(
  lineage: readonly Branch[],
  position: bigint,
  segmentBytes: bigint,
): string {
  const end = position - (position % segmentBytes) + segmentBytes;
  const { timeline } = lineage.findLast(({ fork }) => fork < end)!;
  return [timeline, position >> 32n, (position & 0xff_ff_ff_ffn) / segmentBytes]
    .map((part) => part.toString(16).toUpperCase().padStart(8, "0"))
    .join("");
}

/** An interrupted promotion leaves its lines behind, so a later tag cancels them. */
function tagAfter(line: string, tag: Tag): Tag {
  const [, generation] = GENERATION_TAG.exec(line) ?? [];
  if (generation !== undefined) return { generation: Number(generation), lossless: null };
  const [, named, acks, servers] = LOSSLESS_TAG.exec(line) ?? [];
  if (servers === undefined || Number(named) !== tag.generation) return tag;
  return { ...tag, lossless: { acks: Number(acks), servers: servers.split(",") } };
}

function branchFrom(timeline: number, { fork, generation, lossless }: Origin): Branch {
  const name = `${timeline}@${fork}@${generation}`;
  return { name, timeline, fork: positionOf(fork) ?? 0n, generation, lossless };
}
