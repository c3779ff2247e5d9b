/**
 * Decides whether a failed check of a resource may be due only to another resource that starts
 * before it, and is not active on this node: the shared disk, for example. Pure.
 */
import { type Cib, type XmlElement, attribute, child, children, descendants } from "@quorate/cib";
import { isInNetwork } from "./network.ts";

interface Primitive {
  readonly resource: string;
  readonly standard: string;
  readonly provider: string | null;
  readonly type: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Something that exists on a node only while `resource` runs there. */
export interface Prerequisite {
  readonly resource: string;
  /** `storage` is mounted at places that the CIB does not name. `files` are any new paths. */
  readonly kind: "directory" | "address" | "device" | "storage" | "files";
  /** The directory or the address, otherwise "". */
  readonly name: string;
  /** The length of the prefix of the network that the address makes reachable. */
  readonly prefix?: number;
  /** For `files`: true if the start of the resource may create this path. */
  readonly mayCreate?: (path: string) => boolean;
}

export interface FailedCheck {
  /** The values of the resource's parameters, and the defaults of those that it does not set. */
  readonly values: readonly string[];
  readonly output: string;
  /** Where the symbolic links among the mentioned paths lead. */
  readonly destinations: readonly string[];
  /** The paths that the failure is about, and that do not exist. */
  readonly missing: readonly string[];
}

const DEVICE_AGENT =
  /^(?:drbd|iscsi|mdraid|Raid1|crypt|rbd|LVM(?:-activate)?|lvmlockd|iface-.*|.*-vol-move|.*-disk)$/;
const STORAGE_AGENT = /filesystem|mount|zfs|zpool/i;
/** The providers of general-purpose agents, which learn a site's paths from their parameters. */
const GENERAL_PROVIDER = /^(?:heartbeat|pacemaker|quorate|linbit)$/;
const RUNTIME_PATH = /^\/(?:run|var|tmp|proc|sys|dev\/shm)\//;
const INSTALLED_PATH = /^\/(?:etc|usr|s?bin|lib(?:64)?)\//;
const PATH = /(?<![\w/.-])\/[\w.@+-][\w./@+-]*/g;

/** Returns a function that lists the prerequisites of a primitive, nearest first. */
export function prerequisitesIn(
  cib: Cib,
  agents: readonly Primitive[],
): (resource: string) => readonly Prerequisite[] {
  const before = predecessorsIn(cib);
  const byId = new Map(agents.map((need) => [need.resource, need]));
  return (resource) => {
    const found = new Set([resource]);
    for (const id of found) for (const earlier of before.get(id) ?? []) found.add(earlier);
    return [...found].slice(1).flatMap((id) => {
      const need = byId.get(id);
      return need === undefined ? [] : provisionsOf(need);
    });
  };
}

/** Returns the prerequisite whose absence may explain the failure, or null if none does. */
export function absentPrerequisite(
  prerequisites: readonly Prerequisite[],
  { values, output, destinations, missing }: FailedCheck,
): Prerequisite | null {
  const paths = [...pathsIn([...values, output].join("\n")), ...destinations];
  const words = new Set(output.split(/[\s,"'[\]()]+/).flatMap(withoutPort));
  const isMentioned = ({ kind, name, prefix, mayCreate }: Prerequisite): boolean => {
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
      case "files":
        return missing.some((path) => mayCreate?.(path));
    }
  };
  // An agent that blames no file may have missed one on the shared disk
  const blamesFile = pathsIn(output).length > 0;
  return (
    prerequisites.find(isMentioned) ??
    prerequisites.find(({ kind }) => !blamesFile && kind !== "address" && kind !== "files") ??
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

/** Any resource may create files, unless it is known to be only an address or a mount. */
function provisionsOf(need: Primitive): readonly Prerequisite[] {
  const known = knownProvisionOf(need);
  if (known?.kind === "directory" || (known?.kind === "address" && /addr/i.test(need.type)))
    return [known];
  const mayCreate = (path: string): boolean => mayCreatePath(need, path);
  const files: Prerequisite = { resource: need.resource, kind: "files", name: "", mayCreate };
  return known === null ? [files] : [known, files];
}

function mayCreatePath({ standard, provider, type, parameters }: Primitive, path: string): boolean {
  const asDirectory = (one: string): string => one.replace(/\/*$/, "/");
  const wanted = asDirectory(path);
  const named = pathsIn(Object.values(parameters).join("\n")).map(asDirectory);
  if (named.some((one) => wanted.startsWith(one) || one.startsWith(wanted))) return true;
  if (DEVICE_AGENT.test(type) && wanted.startsWith("/dev/disk/")) return true;
  if (standard !== "ocf") return !INSTALLED_PATH.test(path);
  return !GENERAL_PROVIDER.test(provider ?? "heartbeat") || RUNTIME_PATH.test(path);
}

function knownProvisionOf({ resource, type, parameters }: Primitive): Prerequisite | null {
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
export function predecessorsIn({
  root,
}: Pick<Cib, "root">): ReadonlyMap<string, readonly string[]> {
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
