/** Compares the values of a file system's `device` parameter without access to a machine. Pure. */

export interface DiskName {
  /** Equal for all spellings of one name. */
  readonly key: string;
  /**
   * `wwid` names the same disk on every node, and `uuid` that disk or a copy of it. Any other name
   * may lead to a different disk on each node.
   */
  readonly kind: "wwid" | "uuid" | "local";
}

const TAG = /^(LABEL|UUID|PARTLABEL|PARTUUID)="?(.*?)"?$/s;
const TAG_LINK = /^\/dev\/disk\/by-(label|uuid|partlabel|partuuid)\/([^/]+)$/;
/** udev's and multipath's names for a disk with an NAA identifier, and for its partitions. */
const NAA_LINK =
  /^\/dev\/(?:disk\/by-id\/(?:wwn-0x|(?:scsi|dm-uuid-mpath|dm-name)-3)|mapper\/3)([\da-f]{16}(?:[\da-f]{16})?(?:-part\d+)?)$/;
const WWID_LINK = /^\/dev\/disk\/by-id\/(?:wwn-|dm-uuid-mpath-|nvme-eui\.)/;
const VOLUME_LINK = /^\/dev\/(?!mapper\/|disk\/)([^/]+)\/([^/]+)$/;

/** Returns null if the value names no disk, such as the address of an NFS export. */
export function diskName(device: string): DiskName | null {
  const text = device
    .replace(/^(?:-L|--label[=\s])\s*/, "LABEL=")
    .replace(/^(?:-U|--uuid[=\s])\s*/, "UUID=");
  const [, tag, value] = TAG.exec(text) ?? [];
  if (tag !== undefined) return tagged(tag, value!);
  // Two slashes begin the address of an SMB share
  if (!text.startsWith("/") || /^\/\/(?!dev\/)/.test(text)) return null;
  const path = text.replaceAll(/\/(?:\.?\/)+/g, "/").replace(/\/$/, "");
  const [, linkTag, linkValue] = TAG_LINK.exec(path) ?? [];
  if (linkTag !== undefined) return tagged(linkTag.toUpperCase(), linkValue!);
  const [, naa] = NAA_LINK.exec(path) ?? [];
  if (naa !== undefined) return { key: `WWID=${naa}`, kind: "wwid" };
  return { key: mapperPath(path), kind: WWID_LINK.test(path) ? "wwid" : "local" };
}

function tagged(tag: string, value: string): DiskName {
  if (tag.endsWith("LABEL")) return { key: `${tag}=${value}`, kind: "local" };
  return { key: `${tag}=${value.toLowerCase()}`, kind: "uuid" };
}

/** Spells a logical volume as the device mapper does, which doubles each hyphen in its names. */
function mapperPath(path: string): string {
  const names = VOLUME_LINK.exec(path)?.slice(1);
  if (names === undefined) return path.replace(/^\/dev\/disk\/by-id\/dm-name-/, "/dev/mapper/");
  return `/dev/mapper/${names.map((name) => name.replaceAll("-", "--")).join("-")}`;
}
