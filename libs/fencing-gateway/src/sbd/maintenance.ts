/** The procedures behind `quorate sbd create`, `list` and `test`. */
import type { NodeName } from "@quorate/core";
import {
  SBD_SLOTS,
  type SbdTimeouts,
  encodeHeader,
  encodeMessage,
  hasSbdMagic,
  isSlotOf,
  mailboxSector,
} from "./disk-format.ts";
import { DiskError, type Procedure, now, pause, read, write } from "./disk-procedure.ts";
import { isFatal } from "./own-mailbox.ts";
import { type SbdDisk, type SlotState, readDisk, readSlot, readSlots } from "./sectors.ts";

const SECTORS = 1 + 2 * SBD_SLOTS;
const TEST_POLL_MS = 200;

export interface SbdListing extends SbdDisk {
  /** The slots that are in use. */
  readonly used: readonly SlotState[];
}

/** Returns what the sectors that `createDisk` overwrites hold now. */
export function* inspectContent(path: string): Procedure<"empty" | "sbd" | "other"> {
  const bytes = yield* read(path, 0, SECTORS);
  if (hasSbdMagic(bytes)) return "sbd";
  return bytes.every((byte) => byte === 0) ? "empty" : "other";
}

/** Writes empty slots and a header. The header comes last, so a partial device has none. */
export function* createDisk(
  path: string,
  { uuid, timeouts }: { readonly uuid: string; readonly timeouts: SbdTimeouts },
): Procedure<SbdDisk> {
  const sectorSize = (yield* read(path, 0, SECTORS)).length / SECTORS;
  const header = { uuid, slots: SBD_SLOTS, sectorSize, timeouts };
  yield* write(path, { sector: 0, sectorSize }, new Uint8Array(SECTORS * sectorSize));
  yield* write(path, { sector: 0, sectorSize }, encodeHeader(header));
  return { path, ...header };
}

export function* listDisk(path: string): Procedure<SbdListing> {
  const disk = yield* readDisk(path);
  return { ...disk, used: (yield* readSlots(disk)).filter(({ name }) => name !== null) };
}

/**
 * Sends the harmless message `test`, and returns the time until the node has cleared it. A message
 * that resets the node is never overwritten.
 */
export function* testMailbox(
  path: string,
  { node, from, timeoutMs }: { node: NodeName; from: string; timeoutMs: number },
): Procedure<number> {
  const disk = yield* readDisk(path);
  const found = (yield* readSlots(disk)).find((one) => isSlotOf(one, node));
  if (found === undefined) throw new DiskError(path, `has no slot for ${node}`);
  const { slot, message, bootId } = found;
  const isPending = message.tag === null ? isFatal(message) : message.tag.bootId === bootId;
  if (isPending) throw new DiskError(path, `holds the message "${message.command}" for ${node}`);
  const startMs = yield* now();
  // No read-back, because the node may clear the message at once
  const bytes = encodeMessage({ command: "test", from, tag: null }, disk.sectorSize);
  yield { kind: "write", path, sector: mailboxSector(slot), bytes };
  for (let tookMs = 0; tookMs < timeoutMs;) {
    yield* pause(TEST_POLL_MS);
    const { command } = (yield* readSlot(disk, slot)).message;
    tookMs = (yield* now()) - startMs;
    if (command === "clear") return tookMs;
    if (command !== "test") throw new DiskError(path, `now holds "${command}" for ${node}`);
  }
  throw new DiskError(path, `is not read by ${node}: no answer within ${timeoutMs / 1_000} s`);
}
