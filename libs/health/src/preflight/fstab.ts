/**
 * Finds the lines of /etc/fstab that would interfere with a file system resource at boot. Pure.
 * Sources: fstab(5), systemd.mount(5).
 */
import { parseBoolean } from "@quorate/cib";
import { diskName } from "../double-mounts/disk-name.ts";
import { accessOf } from "../double-mounts/mount-access.ts";
import type { BootStart, BootSubject } from "./boot-starts.ts";
import type { Fact } from "./node-facts.ts";

export interface BootMount {
  readonly source: string;
  readonly directory: string;
  readonly fstype: string;
  readonly options: readonly string[];
}

/** What a machine knows about the disks that its resources and its fstab name. */
export interface KnownDisks {
  /** The device number for each name that leads to a block device. */
  readonly numbers: ReadonlyMap<string, number>;
  readonly devices: readonly Pick<Fact<"devices">, "name" | "content">[];
}

/** Returns the entries that are mounted at boot, or at their first use. */
export function bootMountsIn(fstab: string): readonly BootMount[] {
  return fstab.split("\n").flatMap((line) => {
    const [source = "", directory = "", fstype = "auto", text = ""] = line
      .trim()
      .split(/\s+/)
      .map(unescaped);
    if (directory === "" || source.startsWith("#")) return [];
    const options = text.split(",");
    const isManual = options.findLast((one) => one === "auto" || one === "noauto") === "noauto";
    return isManual && !isAutomount(options) ? [] : { source, directory, fstype, options };
  });
}

/** The texts leave out the options, which may hold a password. */
export function fstabStarts(
  subject: BootSubject,
  mounts: readonly BootMount[],
  disks: KnownDisks,
): readonly BootStart[] {
  return mounts
    .filter((mount) => takesDisk(mount, subject, disks) || takesDirectory(mount, subject))
    .map(({ source, directory, options }) => ({
      resource: subject.resource,
      text: `/etc/fstab mounts ${source} on ${directory}`,
      remedy: isAutomount(options)
        ? "remove that line, or replace its x-systemd.automount with noauto"
        : "remove that line, or add noauto to its options",
    }));
}

function takesDisk(mount: BootMount, subject: BootSubject, disks: KnownDisks): boolean {
  const { device = "", force_clones: hasOwnDisks = "" } = subject.parameters;
  const access = accessOfSubject(subject);
  if (access === null || (subject.isCloned && parseBoolean(hasOwnDisks) === true)) return false;
  const isSharable = access === "cluster" || access === "read-only";
  if (isSharable && accessOf({ ...mount, runFsck: "no" }) === access) return false;
  return isSameDisk(device, mount.source, disks);
}

/** A mount on the directory looks like a running copy, and one below it fails the start. */
function takesDirectory(mount: BootMount, subject: BootSubject): boolean {
  const { device = "", directory = "" } = subject.parameters;
  const [own, other] = [plainPath(directory), plainPath(mount.directory)];
  if (own === "") return false;
  if (own !== other) return other.startsWith(`${own}/`);
  // A clone adopts its own network file system, but an automount would undo every stop
  const isOwn = accessOfSubject(subject) === null && plainPath(device) === plainPath(mount.source);
  return !(subject.isCloned && isOwn) || isAutomount(mount.options);
}

function accessOfSubject({ parameters }: BootSubject): ReturnType<typeof accessOf> {
  const { device = "", fstype = "", options = "", run_fsck: runFsck = "" } = parameters;
  if (diskName(device) === null) return null;
  return accessOf({ fstype, options: options.split(",").map((one) => one.trim()), runFsck });
}

/** The content counts too, because udev has no link for a disk that another node has formatted. */
function isSameDisk(device: string, source: string, { numbers, devices }: KnownDisks): boolean {
  if (numbers.has(device) && numbers.get(device) === numbers.get(source)) return true;
  const content = devices.find(({ name }) => name === device)?.content;
  const tags = content ? [`UUID=${content.id}`, `LABEL=${content.label}`] : [];
  const key = diskName(source)?.key;
  return key !== undefined && [device, ...tags].some((name) => diskName(name)?.key === key);
}

function isAutomount(options: readonly string[]): boolean {
  return options.includes("x-systemd.automount") || options.includes("comment=systemd.automount");
}

function plainPath(path: string): string {
  return path.replaceAll(/\/(?:\.?\/)+/g, "/").replace(/\/$/, "");
}

/** A space, for example, is written as `\040`. */
function unescaped(field: string): string {
  return field.replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
    String.fromCodePoint(Number.parseInt(code, 8)),
  );
}
