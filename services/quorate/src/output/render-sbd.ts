/** Formats SBD devices as text and as JSON. */
import type { SbdListing } from "@quorate/fencing-gateway";

type Disk = Omit<SbdListing, "used">;
type UsedSlot = SbdListing["used"][number];

export function diskLines({ path, uuid, slots, sectorSize, timeouts }: Disk): readonly string[] {
  const { watchdog, allocate, loop, msgwait } = timeouts;
  return [
    path,
    `  UUID      ${uuid}`,
    `  Layout    ${slots} slots, sectors of ${sectorSize} bytes`,
    `  Timeouts  msgwait ${msgwait} s, watchdog ${watchdog} s, ` +
      `allocate ${allocate} s, loop ${loop} s`,
  ];
}

export function listingLines(listing: SbdListing): readonly string[] {
  const width = Math.max(...listing.used.map(({ name }) => name?.length ?? 0));
  const slots = listing.used.map((one) => {
    const name = (one.name ?? "").padEnd(width);
    return `  Slot ${String(one.slot).padEnd(3)}  ${name}  ${messageText(one)}`;
  });
  return [...diskLines(listing), ...(slots.length === 0 ? ["  No node has a slot yet"] : slots)];
}

export function diskJson({ path, uuid, slots, sectorSize, timeouts }: Disk): object {
  return { path, uuid, slots, sectorSize, timeoutSeconds: timeouts };
}

export function listingJson(listing: SbdListing): object {
  const nodes = listing.used.map(({ slot, name, bootId, message }) => ({
    slot,
    name,
    bootId,
    message: message.command,
    from: message.from || null,
    forBootId: message.tag?.bootId ?? null,
  }));
  return { ...diskJson(listing), nodes };
}

function messageText({ bootId, message: { command, from, tag } }: UsedSlot): string {
  if (command === "clear") return command;
  const isOld = tag !== null && tag.bootId !== bootId;
  return `${command} from ${from}${isOld ? " (for an earlier boot)" : ""}`;
}
