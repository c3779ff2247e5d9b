/**
 * Checks that each device in the CIB exists, and is the same device, on every node that may need
 * it.
 */
import type { DefinitionFacts, DeviceFacts, NodeFacts } from "./node-facts.ts";
import type { DefinitionNeed, DeviceNeed } from "./resource-needs.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { type PreflightInput, type ReportedFacts, workers } from "./preflight-input.ts";
import type { CheckRow } from "./report-row.ts";

export function checkDevices(input: PreflightInput): readonly CheckRow[] {
  const { devices, volumeGroups, drbd } = input.needs;
  return [
    ...devices.flatMap((need) => deviceRows(input, need)),
    ...volumeGroups.flatMap((need) =>
      definitionRows(input, need, {
        what: "the volume group",
        of: (facts) => facts.volumeGroups,
        remedy: "attach its disks to that node, or use another volume group: see vgs",
        isData: true,
      }),
    ),
    ...drbd.flatMap((need) =>
      definitionRows(input, need, {
        what: "the DRBD resource",
        of: (facts) => facts.drbd,
        remedy: "copy its file in /etc/drbd.d from a node that has it: see drbdadm dump",
        isData: false,
      }),
    ),
  ];
}

interface Found extends ReportedFacts {
  readonly device: DeviceFacts;
}

function deviceRows(input: PreflightInput, need: DeviceNeed): readonly CheckRow[] {
  const { name, resource, isMade } = need;
  const found = workers(input)
    .filter(({ node }) => mayRunOn(need, node))
    .flatMap(({ node, facts }): readonly Found[] => {
      const device = facts.devices.find((one) => one.name === name);
      return device === undefined ? [] : [{ node, facts, device }];
    });
  const there = found.filter(({ device }) => device.path !== null);
  const absent = isMade ? [] : found.filter(({ device }) => device.path === null);
  const reference = activeOne(input, resource, there) ?? referenceOf(there, input.newcomer);
  const prevents = [resource];
  const better = stableName(reference?.device ?? null);
  const missing = absent.map(({ node }) => {
    const text = `${resource} needs ${name}, which does not exist`;
    return { ...row(node, "error", text, attachText(better, name)), prevents };
  });
  const different = there.flatMap(({ node, device }) => {
    const difference = reference === null ? null : differenceOf(device, reference.device);
    if (reference === null || difference === null) return [];
    const text = `${name} (${resource}) is not the same as on ${reference.node}: ${difference}`;
    const remedy =
      better === null
        ? "use a name from /dev/disk/by-id that is the same on all nodes"
        : `configure the resource with ${better}, and attach that disk to the node`;
    return [{ ...row(node, "error", text, remedy), prevents, ...WRONG_DATA }];
  });
  const warnings: CheckRow[] = [];
  const isClear = different.length > 0 || there.every(({ device }) => isKnown(device));
  if (there.length > 1 && !isMade && !isClear) {
    const text = `cannot verify that ${name} (${resource}) is the same disk on all nodes`;
    warnings.push(row(null, "warning", text, "create its file system, then check again"));
  }
  if (there.length > 0 && KERNEL_NAME.test(name)) {
    const text = `${resource} uses ${name}, which may refer to a different disk after a reboot`;
    const remedy = `configure the resource with ${better ?? "a name from /dev/disk/by-id"}`;
    warnings.push(row(null, "warning", text, remedy));
  }
  return [...missing, ...different, ...warnings];
}

/** The resource may start on the wrong disk, so the cluster would try no other node. */
const WRONG_DATA = { isFatal: true } as const;

/** Returns the entry of the node that runs the resource, which has the data that counts. */
function activeOne<T extends { readonly node: string }>(
  { activeOn }: PreflightInput,
  resource: string,
  found: readonly T[],
): T | undefined {
  const [only, ...others] = activeOn?.get(resource) ?? [];
  return others.length > 0 ? undefined : found.find(({ node }) => node === only);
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
function referenceOf(found: readonly Found[], newcomer: string | undefined): Found | null {
  const members = found.filter(({ node }) => node !== newcomer);
  const equals = ({ device }: Found): number =>
    members.filter((other) => differenceOf(device, other.device) === null).length;
  const most = Math.max(...members.map(equals));
  return members.find((one) => equals(one) === most) ?? null;
}

/**
 * Describes how `device` differs from `reference`, or returns null if no difference is detectable.
 */
function differenceOf(device: DeviceFacts, reference: DeviceFacts): string | null {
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

function contentText({ type, id, label }: NonNullable<DeviceFacts["content"]>): string {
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

interface Definition {
  readonly what: string;
  readonly of: (facts: NodeFacts) => readonly DefinitionFacts[];
  readonly remedy: string;
  /** True if a different id means different data. */
  readonly isData: boolean;
}

function definitionRows(
  input: PreflightInput,
  need: DefinitionNeed,
  { what, of, remedy, isData }: Definition,
): readonly CheckRow[] {
  const found = workers(input)
    .filter(({ node }) => mayRunOn(need, node))
    .flatMap(({ node, facts }) =>
      of(facts).flatMap(({ name, id }) => (name === need.name ? [{ node, id }] : [])),
    );
  const members = found.filter(({ node, id }) => node !== input.newcomer && id !== null);
  const reference = activeOne(input, need.resource, members) ?? members[0];
  const prevents = [need.resource];
  return found.flatMap(({ node, id }) => {
    const subject = `${what} ${need.name} (${need.resource})`;
    if (id === null) {
      const absent = { ...row(node, "error", `${subject} does not exist`, remedy), prevents };
      return need.isMade === true ? [] : [absent];
    }
    if (reference === undefined || id === reference.id) return [];
    const other = row(node, "error", `${subject} is not the same as on ${reference.node}`, remedy);
    return [isData ? { ...other, prevents, ...WRONG_DATA } : other];
  });
}

function row(
  node: string | null,
  level: CheckRow["level"],
  text: string,
  remedy: string,
): CheckRow {
  return { check: "devices", node, level, text, remedy };
}
