/**
 * Resolves device names and identifies the disks. Size and serial number come from the kernel,
 * without disk I/O. `blkid` reads a few sectors to identify the content, with a timeout because it
 * can hang on a dead device. Nothing is mounted or written.
 */
import { readFile, realpath, stat } from "node:fs/promises";
import { dirname, join, normalize } from "node:path";
import type { Fact } from "@quorate/health";
import { type Inspector, failureOf } from "./read-only-command-runner.ts";

const SECTOR_BYTES = 512;
const BLKID_NOT_FOUND = 2;
/** Matches DRBD devices, which cannot be read on a node in DRBD's secondary role. */
const DRBD = /^\/dev\/drbd/;

type Reading = Pick<Fact<"devices">, "content" | "isUnreachable">;
const UNREAD: Reading = { content: null, isUnreachable: false };
const UNREACHABLE: Reading = { content: null, isUnreachable: true };

export async function deviceFacts(
  inspector: Inspector,
  names: readonly string[],
): Promise<readonly Fact<"devices">[]> {
  return inspector.each(names, async (name): Promise<Fact<"devices">> => {
    const path = await realpath(pathOf(name)).catch(() => scanFor(inspector, name));
    const number = path === null ? null : await deviceNumber(path);
    const absent = { name, path: null, bytes: null, disk: null, ...UNREAD };
    if (path === null || number === null) return absent;
    const sysfsPath = await realpath(`/sys/dev/block/${number}`).catch(() => "");
    const sectors = Number((await textOf(join(sysfsPath, "size"))) ?? Number.NaN);
    const disk = await diskOf(sysfsPath);
    return {
      name,
      path,
      bytes: Number.isFinite(sectors) ? sectors * SECTOR_BYTES : null,
      disk,
      ...(DRBD.test(path) ? UNREAD : await readDevice(inspector, { path, disk })),
    };
  });
}

/** Returns the names that certainly lead to no device. Reads no disk unless a tag has no symlink. */
export async function absentDevices(
  inspector: Inspector,
  names: readonly string[],
): Promise<readonly string[]> {
  const isAbsent = async (name: string): Promise<boolean> => {
    const path = pathOf(name);
    if (!normalize(path).startsWith("/dev/")) return false;
    const isUnlinked = await stat(path).then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === "ENOENT" || code === "ENOTDIR",
    );
    if (!isUnlinked || path === name) return isUnlinked;
    return (await findTag(inspector, name)).code === BLKID_NOT_FOUND;
  };
  return inspector.each(names, async (name) => ((await isAbsent(name)) ? [name] : []));
}

/** Without udev's symlink, mount(8) finds a tag by reading the devices. No cache is written. */
async function scanFor(inspector: Inspector, name: string): Promise<string | null> {
  if (pathOf(name) === name) return null;
  const { code, stdout } = await findTag(inspector, name);
  return code === 0 ? realpath(stdout.trim()).catch(() => null) : null;
}

function findTag(inspector: Inspector, tag: string): ReturnType<Inspector["call"]> {
  return inspector.call("blkid", ["-c", "/dev/null", "-l", "-o", "device", "-t", tag]);
}

/** Resolves `UUID=...` and similar tags to udev's symlinks, as mount(8) does. */
export function pathOf(name: string): string {
  const [, tag = "", value = ""] = /^((?:PART)?(?:UUID|LABEL))="?([^"]*)"?$/.exec(name) ?? [];
  if (tag === "") return name;
  // udev escapes other characters, for example a space as \x20.
  const escaped = value.replaceAll(/[^\w#+.:=@-]/g, (one) =>
    [...Buffer.from(one)].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join(""),
  );
  return `/dev/disk/by-${tag.toLowerCase()}/${escaped}`;
}

/** Returns `major:minor`, or null if the path is not a block device. */
async function deviceNumber(path: string): Promise<string | null> {
  const state = await stat(path).catch(() => null);
  if (state === null || !state.isBlockDevice()) return null;
  // Split the device number into major and minor, the inverse of glibc's makedev.
  const { rdev } = state;
  const major = Math.floor(rdev / 256) % 4_096;
  const minor = (rdev % 256) + Math.floor(rdev / 1_048_576) * 256;
  return `${major}:${minor}`;
}

/** The sysfs files that identify SCSI, NVMe, device-mapper and virtual disks. */
const IDENTITIES = ["device/wwid", "wwid", "dm/uuid", "device/serial", "serial"];

async function diskOf(sysfsPath: string): Promise<string | null> {
  if (sysfsPath === "") return null;
  const partition = await textOf(join(sysfsPath, "partition"));
  const disk = partition === null ? sysfsPath : dirname(sysfsPath);
  for (const name of IDENTITIES) {
    const identity = await textOf(join(disk, name));
    if (identity === null) continue;
    return partition === null ? identity : `${identity}, partition ${partition}`;
  }
  return null;
}

/** Returns null if the file is missing or empty. */
async function textOf(file: string): Promise<string | null> {
  const text = await readFile(file, "utf8").catch(() => "");
  return text.trim().replaceAll(/\s+/g, " ") || null;
}

/** blkid(8) exit code: no known signature, or the device cannot be opened. */
const NOTHING = 2;
/** EIO and ENXIO. Other errors, such as a container's missing permission, may not affect an agent. */
const DISK_ERROR = /Input\/output error|No such device or address/;

/** Identifies the device's content with `blkid`. Records a problem if the result is unknown. */
export async function readDevice(
  inspector: Inspector,
  { path, disk }: { readonly path: string; readonly disk: string | null },
): Promise<Reading> {
  if (await lacksPaths(inspector, disk)) return UNREACHABLE;
  let result = await inspector.call("blkid", ["-p", "-o", "export", path]);
  if (result.code === NOTHING) {
    result = await inspector.call("dd", [`if=${path}`, "of=/dev/null", "bs=4096", "count=1"]);
    if (result.code === 0) return { ...UNREAD, content: { type: "", id: "", label: "" } };
    if (DISK_ERROR.test(result.stderr)) return UNREACHABLE;
  }
  const { code, stdout } = result;
  if (code !== 0) {
    inspector.note("devices", `${path} could not be read: ${failureOf(result)}`);
    if (result.timedOut) inspector.note("answers", `the check of ${path} did not finish`);
    return UNREAD;
  }
  const values = new Map(
    stdout.split("\n").flatMap((line): readonly [string, string][] => {
      const [, name, value = ""] = /^([A-Z_]+)=(.*)$/.exec(line) ?? [];
      return name === undefined ? [] : [[name, value.replaceAll(/\\(.)/g, "$1")]];
    }),
  );
  const [type, id, label] = ["TYPE", "UUID", "LABEL"].map((name) => values.get(name) ?? "");
  return { ...UNREAD, content: { type: type!, id: id!, label: label! } };
}

/** True for a multipath device whose paths have all failed. A read could wait until one returns. */
async function lacksPaths(inspector: Inspector, disk: string | null): Promise<boolean> {
  const uuid = /^(?:part\d+-)?(mpath-.+)/.exec(disk ?? "")?.[1];
  if (uuid === undefined) return false;
  const { code, stdout } = await inspector.call("dmsetup", ["status", "--uuid", uuid]);
  // Linux: drivers/md/dm-mpath.c. A path is MAJOR:MINOR, then A (active) or F (failed)
  return code === 0 && stdout.includes(" multipath ") && !/ \d+:\d+ A\b/.test(stdout);
}

/** For each kind of definition, the command that prints it, and the id that its output gives. */
const DEFINITIONS = {
  // Reads LVM metadata without locks, even if another node is using the volume group
  volumeGroups: {
    command: "vgs",
    args: ["--readonly", "--foreign", "--shared", "--noheadings", "-o", "vg_uuid", "--"],
    idOf: async (output: string) => output.trim(),
  },
  drbd: { command: "drbdadm", args: ["dump"], idOf: drbdDigest },
};

/**
 * Queries the definition of each named volume group or DRBD resource. If a query times out, records
 * a problem and omits that name from the result, so that it is not reported as missing.
 */
export function definitionFacts(
  inspector: Inspector,
  kind: "volumeGroups" | "drbd",
  names: readonly string[],
): Promise<readonly Fact<"volumeGroups" | "drbd">[]> {
  const { command, args, idOf } = DEFINITIONS[kind];
  return inspector.each(names, async (name) => {
    const { code, stdout, timedOut } = await inspector.call(command, [...args, name]);
    if (!timedOut) return { name, id: code === 0 ? (await idOf(stdout)) || null : null };
    inspector.note("devices", `timed out checking whether ${name} exists`);
    return [];
  });
}

/** Leaves out DRBD's shared secret, because a short one could be guessed from the digest. */
async function drbdDigest(dump: string): Promise<string> {
  const { createHash } = await import("node:crypto");
  // Strip the comments from the output, because they contain node and file names.
  const plain = dump.replaceAll(/^\s*#.*$/gm, "").replaceAll(/\bshared-secret\s[^\n]*/g, "");
  return createHash("sha256").update(plain.replaceAll(/\s+/g, " ")).digest("hex").slice(0, 16);
}
