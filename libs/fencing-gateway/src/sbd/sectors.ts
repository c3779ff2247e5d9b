/** Procedures that read and write the header, slots and mailboxes of one SBD device. */
import {
  type Message,
  type SbdCommand,
  type SbdHeader,
  type Slot,
  decodeHeader,
  decodeMessage,
  decodeSlot,
  encodeMessage,
  encodeSlot,
  mailboxSector,
  slotSector,
} from "./disk-format.ts";
import { DiskError, type Procedure, read, write } from "./disk-procedure.ts";

export interface SbdDisk extends SbdHeader {
  readonly path: string;
}

/** A slot and its mailbox. */
export interface SlotState extends Slot {
  readonly slot: number;
  readonly message: Message;
}

export function* readDisk(path: string): Procedure<SbdDisk> {
  const header = decodeHeader(yield* read(path, 0, 1));
  if (!header.ok) throw new DiskError(path, header.error);
  return { path, ...header.value };
}

export function* readSlot(disk: SbdDisk, slot: number): Procedure<SlotState> {
  return slotState(disk, slot, yield* read(disk.path, slotSector(slot), 2));
}

/** Returns all slots, including the free ones. */
export function* readSlots(disk: SbdDisk): Procedure<readonly SlotState[]> {
  if (disk.slots === 0) return [];
  const bytes = yield* read(disk.path, slotSector(0), 2 * disk.slots);
  return Array.from({ length: disk.slots }, (_, slot) =>
    slotState(disk, slot, bytes.subarray(2 * slot * disk.sectorSize)),
  );
}

export function* writeSlot(disk: SbdDisk, slot: number, content: Slot): Procedure<void> {
  const { path, sectorSize } = disk;
  yield* write(path, { sector: slotSector(slot), sectorSize }, encodeSlot(content, sectorSize));
}

export function* writeMessage(
  { path, sectorSize }: SbdDisk,
  slot: number,
  message: Message & { readonly command: SbdCommand },
): Procedure<void> {
  const bytes = encodeMessage(message, sectorSize);
  yield* write(path, { sector: mailboxSector(slot), sectorSize }, bytes);
}

function slotState({ sectorSize }: SbdDisk, slot: number, bytes: Uint8Array): SlotState {
  const message = decodeMessage(bytes.subarray(sectorSize, 2 * sectorSize));
  return { slot, ...decodeSlot(bytes.subarray(0, sectorSize)), message };
}
