/**
 * Checks that each device in the CIB exists, and is the same device, on every node that may need
 * it.
 */
import { mayRunOn } from "./allowed-nodes.ts";
import { type Fault, error, warning } from "./fault.ts";
import type { Fact } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";
import type { ResourceNeed } from "./resource-needs.ts";

type DeviceFacts = Fact<"devices">;
type OnNode<Facts> = Facts & { readonly node: string };

/** `isData` is true if a different id means different data. */
const DEFINITIONS = {
  volumeGroups: {
    what: "the volume group",
    remedy: "attach its disks to that node, or use another volume group: see vgs",
    isData: true,
  },
  drbd: {
    what: "the DRBD resource",
    remedy: "copy its file in /etc/drbd.d from a node that has it: see drbdadm dump",
    isData: false,
  },
};

export function* checkDevices(site: Site): Iterable<Fault> {
  for (const need of site.needs.devices) yield* diskFaults(site, need);
  yield* definitionFaults(site, "volumeGroups");
  yield* definitionFaults(site, "drbd");
}

export function devicesText({ needs: { devices, volumeGroups, drbd } }: Site): string | null {
  const count = devices.length + volumeGroups.length + drbd.length;
  if (count === 1) return "1 device, the same on each node that may need it";
  return count === 0 ? null : `${count} devices, each the same on all nodes that may need it`;
}

function* diskFaults(site: Site, need: ResourceNeed): Iterable<Fault> {
  const { name, resource, isMade } = need;
  const found = site.workers.flatMap(({ node, devices }) => neededOn(node, devices, need));
  const there = found.filter(({ path }) => path !== null);
  const reference = there.find(isOwner(site, need)) ?? referenceOf(there, site.newcomer);
  const better = stableName(reference);
  for (const { node } of found.filter(({ path }) => path === null && !isMade)) {
    const text = `${resource} needs ${name}, which does not exist`;
    yield { ...error(node, text, attachText(better, name)), prevents: [resource] };
  }
  for (const { node } of there.filter(({ isUnreachable }) => isUnreachable && !isMade)) {
    const text = `${resource} needs ${name}, which cannot be read`;
    const remedy = "repair the disk, or that node's paths to it: see dmesg";
    yield { ...error(node, text, remedy), prevents: [resource] };
  }
  const different = there.flatMap((device) => {
    const difference = reference === null ? null : differenceOf(device, reference);
    if (reference === null || difference === null) return [];
    const text = `${name} (${resource}) is not the same as on ${reference.node}: ${difference}`;
    const remedy =
      better === null
        ? "use a name from /dev/disk/by-id that is the same on all nodes"
        : `configure the resource with ${better}, and attach that disk to the node`;
    const fault = error(device.node, text, remedy);
    const required = site.requiredUuids?.get(resource);
    const isRefused = required !== undefined && (device.content?.id ?? required) !== required;
    return isRefused ? { ...fault, prevents: [resource] } : wrongData(fault, need);
  });
  yield* different;
  if (there.length > 1 && !isMade && different.length === 0 && !there.every(isKnown)) {
    const text = `cannot verify that ${name} (${resource}) is the same disk on all nodes`;
    yield warning(null, text, "create its file system, then check again");
  }
  if (there.length > 0 && KERNEL_NAME.test(name)) {
    const text = `${resource} uses ${name}, which may refer to a different disk after a reboot`;
    const remedy = `configure the resource with ${better ?? "a name from /dev/disk/by-id"}`;
    yield warning(null, text, remedy);
  }
}

function* definitionFaults(site: Site, kind: keyof typeof DEFINITIONS): Iterable<Fault> {
  const { what, remedy, isData } = DEFINITIONS[kind];
  for (const need of site.needs[kind]) {
    const found = site.workers.flatMap((facts) => neededOn(facts.node, facts[kind], need));
    const members = found.filter(({ node, id }) => node !== site.newcomer && id !== null);
    const reference = members.find(isOwner(site, need)) ?? members[0];
    const subject = `${what} ${need.name} (${need.resource})`;
    for (const { node, id } of found) {
      if (id === null && !need.isMade)
        yield { ...error(node, `${subject} does not exist`, remedy), prevents: [need.resource] };
      if (id === null || reference === undefined || id === reference.id) continue;
      const fault = error(node, `${subject} is not the same as on ${reference.node}`, remedy);
      yield isData ? wrongData(fault, need) : fault;
    }
  }
}

/** Returns a node's facts about the device, if the resource may run there. */
function neededOn<Facts extends { readonly name: string }>(
  node: string,
  all: readonly Facts[],
  need: ResourceNeed,
): readonly OnNode<Facts>[] {
  const facts = all.find(({ name }) => name === need.name);
  return facts !== undefined && mayRunOn(need, node) ? [{ ...facts, node }] : [];
}

/** The resource may start on the wrong disk, so the cluster would try no other node. */
function wrongData(fault: Fault, { resource }: ResourceNeed): Fault {
  return { ...fault, prevents: [resource], isFatal: true };
}

/** Returns a test for the only node that runs the resource, which has the data that counts. */
function isOwner({ activeOn }: Site, need: ResourceNeed): (one: OnNode<object>) => boolean {
  const nodes = activeOn?.get(need.resource) ?? [];
  return ({ node }) => nodes.length === 1 && node === nodes[0];
}

function isKnown({ disk, content }: DeviceFacts): boolean {
  return disk !== null || (content !== null && content.id !== "");
}

/** Matches kernel device names, which depend on detection order and can change on reboot. */
const KERNEL_NAME = /^\/dev\/(?:(?:sd|vd|xvd|hd)[a-z]+\d*|nvme\d+n\d+(?:p\d+)?)$/;

/**
 * Picks the reference device, which is the device that most members report. On a tie, the first
 * node's device is used.
 */
function referenceOf(found: OnNode<DeviceFacts>[], newcomer?: string): OnNode<DeviceFacts> | null {
  const members = found.filter(({ node }) => node !== newcomer);
  const equals = (device: DeviceFacts): number =>
    members.filter((other) => differenceOf(device, other) === null).length;
  const most = Math.max(...members.map(equals));
  return members.find((one) => equals(one) === most) ?? null;
}

/**
 * Describes how `device` differs from `reference`, or returns null if no difference is detectable.
 */
export function differenceOf(device: DeviceFacts, reference: DeviceFacts): string | null {
  const [own, other] = [device.content, reference.content];
  if (own !== null && other !== null && own.id !== other.id) {
    return `it holds ${contentText(own)} instead of ${contentText(other)}`;
  }
  if (isOtherDisk(device.disk, reference.disk)) {
    const copied = own !== null && own.id !== "" ? " with a copy of the same data" : "";
    return `it is a different disk${copied} (${device.disk} instead of ${reference.disk})`;
  }
  if (device.bytes !== null && reference.bytes !== null && device.bytes !== reference.bytes) {
    return `it has ${device.bytes} bytes instead of ${reference.bytes}`;
  }
  return null;
}

export function contentText({ type, id, label }: NonNullable<DeviceFacts["content"]>): string {
  if (type === "" && id === "") return "no recognised data";
  const named = label === "" ? "" : ` "${label}"`;
  return `${type || "data"}${named} ${id}`.trimEnd();
}

/**
 * True if the ids denote different disks. Only ids of the same kind are comparable; multipath names
 * are converted to WWNs first.
 */
function isOtherDisk(one: string | null, other: string | null): boolean {
  if (one === null || other === null) return false;
  const [a, b] = [one, other].map(worldwideName) as [string, string];
  const kindOf = (name: string): string => /^[a-z]+[.-]/i.exec(name)?.[0] ?? "";
  return a !== b && kindOf(a) === kindOf(b);
}

/** Converts a multipath name such as `mpath-36001405...` to the disk's WWN, `naa.6001405...`. */
function worldwideName(disk: string): string {
  return disk.replace(/^mpath-3/, "naa.").toLowerCase();
}

function stableName(device: DeviceFacts | null): string | null {
  const id = device?.content?.id ?? "";
  return id === "" || device?.content?.type === "LVM2_member" ? null : `/dev/disk/by-uuid/${id}`;
}

function attachText(better: string | null, name: string): string {
  const attach = "attach the disk to that node, or keep the resource off it";
  return better === null || better === name
    ? attach
    : `${attach}; its persistent name is ${better}`;
}
