/** Lists the directories on which resources mount file systems, on any node. Pure. */
import {
  type Cib,
  type XmlElement,
  attribute,
  children,
  configurationOf,
  findById,
  templateOf,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";

export interface ClusterMount {
  readonly resource: ResourceId;
  readonly directory: string;
}

const MOUNT_AGENT = /filesystem|mount|lustre/i;
const MOUNT_PARAMETERS = ["directory", "mountpoint"];

const known = new WeakMap<XmlElement, readonly ClusterMount[]>();

/** In CIB order. Every value counts, since a rule may choose another one on each node. */
export function clusterMounts({ root }: Cib): readonly ClusterMount[] {
  const configuration = configurationOf(root);
  const mounts = known.get(configuration) ?? mountsIn(root, configuration, []);
  known.set(configuration, mounts);
  return mounts;
}

function mountsIn(
  root: XmlElement,
  element: XmlElement,
  parents: readonly XmlElement[],
): readonly ClusterMount[] {
  // The paths of a bundle are those of its container
  if (element.name === "bundle") return [];
  if (element.name !== "primitive")
    return element.children.flatMap((inner) => mountsIn(root, inner, [element, ...parents]));
  const definition = templateOf(root, element) ?? element;
  const type = attribute(definition, "type") ?? "";
  const resource = attribute(element, "id") ?? "";
  if (attribute(definition, "class") === "systemd" && type.endsWith(".mount"))
    return [{ resource, directory: unitDirectory(type) }];
  const valuesOf = (names: readonly string[]): readonly string[] =>
    parameterValues(root, [...new Set([element, definition, ...parents])], names);
  // Only the pool knows a mount point other than its default one
  const pools = type === "ZFS" ? valuesOf(["pool"]).map((pool) => `/${pool}`) : [];
  return [...pools, ...(MOUNT_AGENT.test(type) ? valuesOf(MOUNT_PARAMETERS) : [])]
    .filter((directory) => /^\/+[^/]/.test(directory))
    .map((directory) => ({ resource, directory: directory.replace(/\/+$/, "") }));
}

function parameterValues(
  root: XmlElement,
  owners: readonly XmlElement[],
  names: readonly string[],
): readonly string[] {
  const referred = (one: XmlElement): XmlElement => {
    const reference = attribute(one, "id-ref");
    return (reference === null ? null : findById(root, reference)) ?? one;
  };
  const nameOf = (pair: XmlElement): string =>
    attribute(pair, "name") ?? attribute(referred(pair), "name") ?? "";
  return owners
    .flatMap((owner) => children(owner, "instance_attributes"))
    .flatMap((set) => children(referred(set), "nvpair"))
    .filter((pair) => names.includes(nameOf(pair)))
    .map((pair) => attribute(referred(pair), "value") ?? "");
}

/** Source: systemd.unit(5), "String escaping for inclusion in unit names". */
function unitDirectory(unit: string): string {
  const escaped = unit.slice(0, -".mount".length).replaceAll("-", "/");
  const character = (_: string, hex: string): string => String.fromCodePoint(Number(`0x${hex}`));
  return `/${escaped.replaceAll(/\\x([\da-f]{2})/g, character)}`;
}
