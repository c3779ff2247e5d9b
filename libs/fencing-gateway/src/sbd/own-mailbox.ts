/** Procedures with which a node claims its slot on one SBD device and reads its mailbox. */
import type { SbdMailbox } from "@quorate/cib";
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import {
  CLEAR,
  KNOWN_BOOTS_MAX,
  type Message,
  SBD_NAME_MAX,
  bootDigest,
  encodeSlot,
  fitsSlot,
  isSlotOf,
  knowsBoot,
  slotSector,
} from "./disk-format.ts";
import { DiskError, type Procedure, now, pause } from "./disk-procedure.ts";
import {
  type SbdDisk,
  type SlotState,
  readDisk,
  readSlot,
  readSlots,
  writeMessage,
  writeSlot,
} from "./sectors.ts";

export interface MailboxOwner {
  readonly node: NodeName;
  readonly bootId: BootId;
}

/** The node's own slot, as a poll has just found it. */
export interface OwnSlot extends SlotState {
  readonly disk: SbdDisk;
}

export type MailboxReading =
  /** No message for this boot was in the mailbox at `readAtMs` or at some later moment. */
  | { readonly kind: "clear"; readonly readAtMs: MonotonicMs; readonly own: OwnSlot }
  /** This boot must end. */
  | { readonly kind: "fatal"; readonly message: Message }
  /** A message that needs no action, such as `test`, was found and cleared. */
  | { readonly kind: "answered"; readonly message: Message }
  /** The device was created again, or the slot was overwritten. It must be claimed again. */
  | { readonly kind: "lost" };

/** Limits the header's `allocate` timeout, which could be any number. */
const ALLOCATE_SECONDS_MAX = 60;

/**
 * Finds or allocates the node's slot, and tags it with the boot id. A message from before this boot
 * is cleared first. Once the slot has the tag, as after a restart of the service, nothing is
 * written.
 */
export function* claimMailbox(path: string, owner: MailboxOwner): Procedure<SbdMailbox> {
  const { node: name, bootId } = owner;
  if (!fitsSlot({ name, bootId })) {
    throw new DiskError(path, `has no room for a node name of over ${SBD_NAME_MAX} characters`);
  }
  const disk = yield* readDisk(path);
  const slots = yield* readSlots(disk);
  const found = slots.find((one) => isSlotOf(one, name)) ?? (yield* allocate(disk, slots, name));
  const { slot, message } = found;
  if (found.bootId !== bootId) {
    // Keep the tag, because the sender of that message may still have to see it
    const isLeftOver = message.command !== "clear" && message.tag?.bootId !== bootId;
    if (isLeftOver) yield* writeMessage(disk, slot, { ...CLEAR, tag: message.tag });
    yield* writeSlot(disk, slot, { name, bootId });
  }
  return { uuid: disk.uuid, slot };
}

/** Reads a mailbox that `claimMailbox` has returned. */
export function* pollMailbox(
  path: string,
  owner: MailboxOwner,
  { uuid, slot }: SbdMailbox,
): Procedure<MailboxReading> {
  const disk = yield* readDisk(path);
  if (disk.uuid !== uuid) return { kind: "lost" };
  const readAtMs = yield* now();
  const found = yield* readSlot(disk, slot);
  const { message } = found;
  if (endsBoot(found, owner)) return { kind: "fatal", message };
  if (!isSlotOf(found, owner.node) || found.bootId !== owner.bootId) return { kind: "lost" };
  if (message.tag !== null || message.command === "clear") {
    return { kind: "clear", readAtMs, own: { ...found, disk } };
  }
  yield* writeMessage(disk, slot, CLEAR);
  return { kind: "answered", message };
}

/** True if the slot's mailbox holds a message that must end the owner's boot. */
export function endsBoot(found: SlotState, { node, bootId }: MailboxOwner): boolean {
  const { message } = found;
  // The tag decides, even if another machine with this name has cleared the command
  if (message.tag !== null) return message.tag.bootId === bootId;
  return isSlotOf(found, node) && found.bootId === bootId && isFatal(message);
}

/** True if `recordBoots` would add nothing to the slot. */
export function hasBoots(own: OwnSlot, bootIds: readonly BootId[]): boolean {
  return bootIds.slice(0, KNOWN_BOOTS_MAX).every((bootId) => knowsBoot(own, bootId));
}

/**
 * Lists boots in the node's slot, which lets their gateways tell this disk from a copy. The mailbox
 * is another sector, so no message is erased. The next poll serves as the read-back.
 */
export function* recordBoots(own: OwnSlot, bootIds: readonly BootId[]): Procedure<void> {
  const { disk, slot } = own;
  const knownBoots = bootIds.slice(0, KNOWN_BOOTS_MAX).map(bootDigest);
  const bytes = encodeSlot({ ...own, knownBoots }, disk.sectorSize);
  yield { kind: "write", path: disk.path, sector: slotSector(slot), bytes };
}

export function isFatal({ command }: Message): boolean {
  return command === "reset" || command === "off" || command === "crashdump";
}

/** Takes a free slot. Another node may take the same one at the same time; the last write wins. */
function* allocate(
  disk: SbdDisk,
  slots: readonly SlotState[],
  name: NodeName,
): Procedure<SlotState> {
  const free = slots.filter((one) => one.name === null);
  if (free.length === 0) throw new DiskError(disk.path, "has no free slot");
  // Let the name choose the slot, so that nodes that start together rarely collide
  const hash = Array.from(name).reduce((sum, one) => (sum * 31 + one.codePointAt(0)!) % 65_521, 0);
  const { slot } = free[hash % free.length]!;
  yield* writeSlot(disk, slot, { name, bootId: null });
  yield* pause(Math.min(disk.timeouts.allocate, ALLOCATE_SECONDS_MAX) * 1_000);
  const found = yield* readSlot(disk, slot);
  if (isSlotOf(found, name)) return found;
  throw new DiskError(disk.path, `gave slot ${slot} to another node at the same moment`);
}
