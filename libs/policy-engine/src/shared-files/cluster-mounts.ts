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
const MOUNT_PARAMETERS: ReadonlySet<string | null> = new Set(["directory", "mountpoint"]);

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
  if (!MOUNT_AGENT.test(type)) return [];
  const referred = (one: XmlElement): XmlElement => {
    const reference = attribute(one, "id-ref");
    return (reference === null ? null : findById(root, reference)) ?? one;
  };
  return [...new Set([element, definition, ...parents])]
    .flatMap((owner) => children(owner, "instance_attributes"))
    .flatMap((set) => children(referred(set), "nvpair"))
    .filter((pair) =>
      MOUNT_PARAMETERS.has(attribute(pair, "name") ?? attribute(referred(pair), "name")),
    )
    .map((pair) => attribute(referred(pair), "value") ?? "")
    .filter((directory) => /^\/+[^/]/.test(directory))
    .map((directory) => ({ resource, directory: directory.replace(/\/+$/, "") }));
}

/** Source: systemd.unit(5), "String escaping for inclusion in unit names". */
function unitDirectory(unit: string): string {
  const escaped = unit.slice(0, -".mount".length).replaceAll("-", "/");
  return `/${escaped.replaceAll(/\\x(\w\w)/g, (_, hex: string) => String.fromCodePoint(Number.parseInt(hex, 16) || 0))}`;
}
