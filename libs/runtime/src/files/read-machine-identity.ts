/**
 * Reads the ids that this machine keeps across reboots. An id that changes without a change of
 * machine would get a healthy node fenced, so a doubtful id is left out. Source:
 * docs/adr/0022-nodes-come-and-go.md.
 */
import { createHmac } from "node:crypto";
import { readFile, statfs } from "node:fs/promises";
import type { MachineIdentity } from "@quorate/core";

export const KERNEL_BOOT_ID = "/proc/sys/kernel/random/boot_id";

export interface MachineFiles {
  /** The setting `paths.bootId`. */
  readonly bootId: string;
  readonly firmware?: string;
  readonly machineId?: string;
}

/** UUIDs that vendors leave in the firmware of many boards. */
const PLACEHOLDERS = ["03000200040005000006000700080009", "123456781234567890abcddeefaabbcc"];
/** The `f_type` of tmpfs, ramfs and overlayfs, where stateless nodes and containers have `/etc`. */
const VOLATILE_FILE_SYSTEMS = new Set([0x01021994, 0x858458f6, 0x794c7630]);

/** Returns null if the machine has no usable id. */
export async function readMachineIdentity(
  files: MachineFiles,
  isOnDisk: (path: string) => Promise<boolean> = isLastingFileSystem,
): Promise<MachineIdentity | null> {
  const { bootId, machineId: machineIdFile = "/etc/machine-id" } = files;
  const uuid = await readId(files.firmware ?? "/sys/class/dmi/id/product_uuid");
  const isReal = uuid !== null && !PLACEHOLDERS.map(inEitherOrder).includes(inEitherOrder(uuid));
  // A node with its own boot id is a container, whose machine id may be new at each start
  const isLasting = bootId === KERNEL_BOOT_ID && (await isOnDisk(machineIdFile));
  const machineId = isLasting ? await readId(machineIdFile) : null;
  if (!isReal && machineId === null) return null;
  return {
    ...(isReal && { firmware: hashOf(inEitherOrder(uuid)) }),
    ...(machineId !== null && { machineId: hashOf(machineId) }),
  };
}

/** Returns 32 hexadecimal digits, or null if they are unreadable or all the same. */
async function readId(path: string): Promise<string | null> {
  const text = await readFile(path, "latin1").catch(() => "");
  const digits = text.trim().toLowerCase().replaceAll("-", "");
  return /^[0-9a-f]{32}$/.test(digits) && new Set(digits).size > 1 ? digits : null;
}

export async function isLastingFileSystem(path: string): Promise<boolean> {
  const fileSystem = await statfs(path).catch(() => null);
  return fileSystem !== null && !VOLATILE_FILE_SYSTEMS.has(fileSystem.type);
}

/**
 * Returns the same text for both byte orders of a UUID's first three fields. The order depends on
 * the SMBIOS version, so an update of the firmware or the kernel can change it.
 */
function inEitherOrder(digits: string): string {
  const fields = [digits.slice(0, 8), digits.slice(8, 12), digits.slice(12, 16)];
  const swapped = fields.map((field) => field.match(/../g)!.toReversed().join("")).join("");
  return [digits, swapped + digits.slice(16)].toSorted()[0]!;
}

/** The ids are confidential, so each is only the key of a hash, as machine-id(5) advises. */
function hashOf(id: string): string {
  return createHmac("sha256", id).update("quorate machine identity").digest("hex").slice(0, 16);
}
