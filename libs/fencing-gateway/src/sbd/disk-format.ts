/**
 * The sectors of an SBD device, as the `sbd` tool reads and writes them. Sector 0 is the header;
 * slot i is sector 1 + 2i, and its mailbox is the next sector. Quorate adds a tag to slots and
 * messages, in bytes that `sbd` leaves zero. Source: docs/adr/0030-sbd.md.
 */
import { type BootId, type Result, assert, err, ok } from "@quorate/core";

/** The timeouts in the header, in seconds. */
export interface SbdTimeouts {
  readonly watchdog: number;
  readonly allocate: number;
  readonly loop: number;
  readonly msgwait: number;
}

export interface SbdHeader {
  readonly uuid: string;
  readonly slots: number;
  readonly sectorSize: number;
  readonly timeouts: SbdTimeouts;
}

export interface Slot {
  /** Null if the slot is free. */
  readonly name: string | null;
  /** The boot that last claimed the slot. Null if Quorate has not claimed it. */
  readonly bootId: BootId | null;
  /** The `bootDigest` of each boot that had begun before the slot was last written. */
  readonly knownBoots?: readonly number[];
}

/** In the order of their codes on disk. */
const COMMANDS = ["clear", "test", "reset", "off", "exit", "crashdump"] as const;
export type SbdCommand = (typeof COMMANDS)[number];

export interface Message {
  readonly command: SbdCommand | "unknown";
  readonly from: string;
  /** The boot that must end, and a value that identifies the message. Null if `sbd` wrote it. */
  readonly tag: { readonly bootId: BootId; readonly nonce: string } | null;
}

export const SBD_SLOTS = 255;
export const SBD_NAME_MAX = 63;
/** One for each node of the largest cluster. They fill the second half of a 512-byte sector. */
export const KNOWN_BOOTS_MAX = 64;
export const SBD_DEFAULT_TIMEOUTS: SbdTimeouts = { watchdog: 5, allocate: 2, loop: 1, msgwait: 10 };
export const CLEAR: Message & { readonly command: "clear" } = {
  command: "clear",
  from: "",
  tag: null,
};

const MAGIC = "SBD_SBD_";
const VERSION = 2;
const TAG_MAGIC = "QUORATE1";
const UUID_BYTES = 16;
/** Byte offsets in the header. Numbers of four bytes are big-endian. */
const HEADER = {
  version: 8,
  slots: 9,
  sectorSize: 12,
  watchdog: 16,
  allocate: 20,
  loop: 24,
  msgwait: 28,
  minorVersion: 32,
  uuid: 33,
} as const;

/** Text fields, padded with NUL. */
interface Field {
  readonly at: number;
  readonly length: number;
}
const MAGIC_FIELD: Field = { at: 0, length: MAGIC.length };
const NAME: Field = { at: 1, length: SBD_NAME_MAX };
const TAG: Field = { at: 128, length: TAG_MAGIC.length };
const BOOT_ID: Field = { at: 136, length: 120 };
/** Only in a message. */
const NONCE: Field = { at: 256, length: 64 };
/** Only in a slot: numbers of four bytes, up to the first zero. */
const KNOWN_BOOTS_AT = 256;

export function slotSector(slot: number): number {
  return 1 + 2 * slot;
}

export function mailboxSector(slot: number): number {
  return slotSector(slot) + 1;
}

export function hasSbdMagic(sector: Uint8Array): boolean {
  return readText(sector, MAGIC_FIELD) === MAGIC;
}

/** `sector` is one whole logical sector of the device. An error completes "DEVICE ...". */
export function decodeHeader(sector: Uint8Array): Result<SbdHeader, string> {
  if (!hasSbdMagic(sector)) return err("has no SBD header. To write one, run `quorate sbd create`");
  const recreate = "Run `quorate sbd create --force` on it";
  const version = `${sector[HEADER.version]}.${sector[HEADER.minorVersion]}`;
  if (sector[HEADER.version] !== VERSION || sector[HEADER.minorVersion] === 0) {
    return err(`has an SBD header of version ${version}; expected 2.1. ${recreate}`);
  }
  const view = new DataView(sector.buffer, sector.byteOffset, sector.length);
  const sectorSize = view.getUint32(HEADER.sectorSize);
  if (sectorSize !== sector.length) {
    return err(
      `has sectors of ${sector.length} bytes, but its SBD header says ${sectorSize}. ${recreate}`,
    );
  }
  const digits = Array.from(sector.subarray(HEADER.uuid, HEADER.uuid + UUID_BYTES), (byte) =>
    byte.toString(16).padStart(2, "0"),
  );
  return ok({
    uuid: digits.join("").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
    slots: view.getUint8(HEADER.slots),
    sectorSize,
    timeouts: {
      watchdog: view.getUint32(HEADER.watchdog),
      allocate: view.getUint32(HEADER.allocate),
      loop: view.getUint32(HEADER.loop),
      msgwait: view.getUint32(HEADER.msgwait),
    },
  });
}

export function encodeHeader({ uuid, slots, sectorSize, timeouts }: SbdHeader): Uint8Array {
  const sector = new Uint8Array(sectorSize);
  const view = new DataView(sector.buffer);
  writeText(sector, MAGIC_FIELD, MAGIC);
  view.setUint8(HEADER.version, VERSION);
  view.setUint8(HEADER.slots, slots);
  view.setUint32(HEADER.sectorSize, sectorSize);
  for (const name of ["watchdog", "allocate", "loop", "msgwait"] as const) {
    view.setUint32(HEADER[name], timeouts[name]);
  }
  view.setUint8(HEADER.minorVersion, 1);
  const bytes = (uuid.match(/[\da-f]{2}/g) ?? []).map((digits) => Number.parseInt(digits, 16));
  assert(bytes.length === UUID_BYTES, "a UUID has 16 bytes");
  sector.set(bytes, HEADER.uuid);
  return sector;
}

export function decodeSlot(sector: Uint8Array): Slot {
  if (sector[0] === 0) return { name: null, bootId: null };
  const name = readText(sector, NAME);
  if (!isTagged(sector)) return { name, bootId: null };
  const view = new DataView(sector.buffer, sector.byteOffset + KNOWN_BOOTS_AT);
  const knownBoots: number[] = [];
  for (let at = 0; at < KNOWN_BOOTS_MAX && view.getUint32(4 * at) !== 0; at++) {
    knownBoots.push(view.getUint32(4 * at));
  }
  return { name, bootId: readText(sector, BOOT_ID), knownBoots };
}

export function encodeSlot(slot: Slot, sectorSize: number): Uint8Array {
  const { name, bootId, knownBoots = [] } = slot;
  assert(knownBoots.length <= KNOWN_BOOTS_MAX, "the known boots fit a slot");
  const sector = new Uint8Array(sectorSize);
  if (name === null) return sector;
  sector[0] = 1;
  writeText(sector, NAME, name);
  if (bootId === null) return sector;
  writeTag(sector, bootId);
  const view = new DataView(sector.buffer, KNOWN_BOOTS_AT);
  for (const [at, digest] of knownBoots.entries()) view.setUint32(4 * at, digest);
  return sector;
}

/** Shortens a boot id to 32 bits with FNV-1a. Never returns zero. */
export function bootDigest(bootId: BootId): number {
  let hash = 0x81_1c_9d_c5;
  for (const character of bootId) hash = Math.imul(hash ^ character.codePointAt(0)!, 0x01_00_01_93);
  return hash >>> 0 || 1;
}

/** True if the slot was written after the given boot had begun. */
export function knowsBoot({ knownBoots = [] }: Slot, bootId: BootId): boolean {
  return knownBoots.includes(bootDigest(bootId));
}

export function decodeMessage(sector: Uint8Array): Message {
  const tag = { bootId: readText(sector, BOOT_ID), nonce: readText(sector, NONCE) };
  return {
    command: COMMANDS[sector[0]!] ?? "unknown",
    from: readText(sector, NAME),
    tag: isTagged(sector) ? tag : null,
  };
}

export function encodeMessage(
  { command, from, tag }: Message & { readonly command: SbdCommand },
  sectorSize: number,
): Uint8Array {
  const sector = new Uint8Array(sectorSize);
  sector[0] = COMMANDS.indexOf(command);
  writeText(sector, NAME, from);
  if (tag === null) return sector;
  writeTag(sector, tag.bootId);
  writeText(sector, NONCE, tag.nonce);
  return sector;
}

/** True if the slot belongs to the node. As in `sbd`, case is ignored. */
export function isSlotOf({ name }: Slot, node: string): boolean {
  return name?.toLowerCase() === node.toLowerCase();
}

/** True if a slot can hold the name and the boot id unchanged. */
export function fitsSlot({ name, bootId }: { name: string; bootId: BootId }): boolean {
  const isShort = name.length <= NAME.length && bootId.length <= BOOT_ID.length;
  return isShort && /^[!-~]+$/.test(name + bootId);
}

function isTagged(sector: Uint8Array): boolean {
  return readText(sector, TAG) === TAG_MAGIC;
}

function writeTag(sector: Uint8Array, bootId: BootId): void {
  writeText(sector, TAG, TAG_MAGIC);
  writeText(sector, BOOT_ID, bootId);
}

/** Replaces every byte that is not printable ASCII, because the text ends up on terminals. */
function readText(sector: Uint8Array, { at, length }: Field): string {
  const bytes = sector.subarray(at, at + length);
  const end = bytes.indexOf(0);
  const text = String.fromCodePoint(...(end === -1 ? bytes : bytes.subarray(0, end)));
  return text.replaceAll(/[^ -~]/g, "?");
}

function writeText(sector: Uint8Array, { at, length }: Field, text: string): void {
  sector.set(
    Array.from(text.slice(0, length), (character) => character.codePointAt(0)!),
    at,
  );
}
