/**
 * Decides whether a failed check of a resource may be due only to another resource that starts
 * before it, and is not active on this node: the shared disk, for example. Pure.
 */
import { type Cib, type XmlElement, attribute, child, children, descendants } from "@quorate/cib";
import type { AgentNeed } from "./resource-needs.ts";
import { isInNetwork } from "./network.ts";

/** Something that exists on a node only while `resource` runs there. */
export interface Prerequisite {
  readonly resource: string;
  /** `storage` is mounted at places that the CIB does not name. */
  readonly kind: "directory" | "address" | "device" | "storage";
  /** The directory or the address, otherwise "". */
  readonly name: string;
  /** The length of the prefix of the network that the address makes reachable. */
  readonly prefix?: number;
}

export interface FailedCheck {
  /** The values of the resource's parameters, and the defaults of those that it does not set. */
  readonly values: readonly string[];
  readonly output: string;
  /** Where the symbolic links among the mentioned paths lead. */
  readonly destinations: readonly string[];
}

const DEVICE_AGENT =
  /^(?:drbd|iscsi|mdraid|Raid1|crypt|rbd|LVM(?:-activate)?|lvmlockd|iface-.*|.*-vol-move|.*-disk)$/;
const STORAGE_AGENT = /filesystem|mount|zfs|zpool/i;
const PATH = /(?<![\w/.-])\/[\w.@+-][\w./@+-]*/g;

/** Returns a function that lists the prerequisites of a primitive, nearest first. */
export function prerequisitesIn(
  cib: Cib,
  agents: readonly AgentNeed[],
): (resource: string) => readonly Prerequisite[] {
  const before = predecessorsIn(cib);
  const byId = new Map(agents.map((need) => [need.resource, need]));
  return (resource) => {
    const found = new Set([resource]);
    for (const id of found) for (const earlier of before.get(id) ?? []) found.add(earlier);
    return [...found].slice(1).flatMap((id) => {
      const need = byId.get(id);
      return need === undefined ? [] : (provisionOf(need) ?? []);
    });
  };
}

/** Returns the prerequisite whose absence may explain the failure, or null if none does. */
export function absentPrerequisite(
  prerequisites: readonly Prerequisite[],
  { values, output, destinations }: FailedCheck,
): Prerequisite | null {
  const paths = [...pathsIn([...values, output].join("\n")), ...destinations];
  const words = new Set(output.split(/[\s,"'[\]()]+/).flatMap(withoutPort));
  const isMentioned = ({ kind, name, prefix }: Prerequisite): boolean => {
    switch (kind) {
      case "directory":
        return paths.some((path) => `${path}/`.startsWith(`${name}/`));
      case "address":
        return (
          words.has(name) ||
          (prefix !== undefined &&
            [...words].some((word) => isInNetwork(word, { address: name, prefix })))
        );
      case "device":
        return paths.some((path) => path.startsWith("/dev/") && path !== "/dev/null");
      case "storage":
        return true;
    }
  };
  // An agent that blames no file may have missed one on the shared disk
  const blamesFile = pathsIn(output).length > 0;
  return (
    prerequisites.find(isMentioned) ??
    prerequisites.find(({ kind }) => !blamesFile && kind !== "address") ??
    null
  );
}

/** Returns the absolute paths in a text. */
export function pathsIn(text: string): readonly string[] {
  return [...new Set((text.match(PATH) ?? []).map((path) => path.replace(/\.+$/, "")))];
}

function withoutPort(word: string): readonly string[] {
  const plain = word.replace(/[.:]$/, "");
  return [plain, plain.replace(/:\d+$/, "")];
}

function provisionOf({ resource, type, parameters }: AgentNeed): Prerequisite | null {
  const { directory, mountpoint, ip, cidr_netmask: mask = "" } = parameters;
  const place = directory ?? mountpoint;
  if (STORAGE_AGENT.test(type)) {
    if (place?.startsWith("/") !== true) return { resource, kind: "storage", name: "" };
    return { resource, kind: "directory", name: place.replace(/\/+$/, "") };
  }
  if (DEVICE_AGENT.test(type)) return { resource, kind: "device", name: "" };
  if (ip === undefined) return null;
  return {
    resource,
    kind: "address",
    name: ip,
    ...(/^[\d.]+$/.test(mask) && { prefix: prefixOf(mask) }),
  };
}

/** `mask` is, for example, `24` or `255.255.255.0`. */
function prefixOf(mask: string): number {
  const bits = mask.split(".").map((part) => Number(part).toString(2));
  return bits.length === 1 ? Number(mask) : bits.join("").replaceAll("0", "").length;
}

/** Maps each primitive to the primitives that a group or a constraint puts directly before it. */
export function predecessorsIn({ root }: Cib): ReadonlyMap<string, readonly string[]> {
  const configuration = child(root, "configuration") ?? root;
  const section = (name: string): readonly XmlElement[] => {
    const element = child(configuration, name);
    return element === null ? [] : [...descendants(element)];
  };
  const idOf = (element: XmlElement): string => attribute(element, "id") ?? "";
  const elements = new Map(section("resources").map((one) => [idOf(one), one]));
  const primitivesOf = (id: string | null): readonly string[] => {
    const element = elements.get(id ?? "");
    if (element === undefined) return [];
    return [...descendants(element)].filter(({ name }) => name === "primitive").map(idOf);
  };
  const before = new Map<string, string[]>();
  const chain = (ids: readonly (string | null)[]): void => {
    for (const [at, id] of ids.slice(1).entries())
      for (const later of primitivesOf(id))
        before.set(later, [...(before.get(later) ?? []), ...primitivesOf(ids[at]!)]);
  };
  for (const group of elements.values())
    if (group.name === "group") chain(children(group, "primitive").map(idOf));
  for (const one of section("constraints")) {
    if (one.name !== "rsc_order" && one.name !== "rsc_colocation") continue;
    const pair = one.name === "rsc_order" ? ["first", "then"] : ["with-rsc", "rsc"];
    chain(pair.map((name) => attribute(one, name)));
    chain([...descendants(one)].filter(({ name }) => name === "resource_ref").map(idOf));
  }
  return before;
}
