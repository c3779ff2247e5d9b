/** Lists the resources that mount a disk, from the configuration alone. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  configurationOf,
  descendants,
  parseBoolean,
  setsByPrecedence,
  templateOf,
  withChildren,
} from "@quorate/cib";
import { type DiskName, diskName } from "./disk-name.ts";
import { type Access, accessOf, isReadOnly, subvolumeOf } from "./mount-access.ts";

export interface Mount {
  readonly id: string;
  /** The parameter as it was written. */
  readonly device: string;
  readonly disk: DiskName;
  readonly access: Access;
  readonly subvolume: string;
  /** False also if a rule decides it. */
  readonly isEnabled: boolean;
  /** True if the resource declares that other disks have its UUID. */
  readonly isCopy: boolean;
  /** The clone that runs the resource more than once, if any. */
  readonly clone: string | null;
  /** True if the resource declares that each node has a disk of its own. */
  readonly hasOwnDisks: boolean;
  /** True if it is mounted with `ro`, which may still write to the disk. */
  readonly isReadOnly: boolean;
}

/** Returns "" for a setting that is absent, and null if a rule decides it. */
type Lookup = (name: string) => string | null;
type Resolve = (element: XmlElement) => XmlElement;

export const MOUNT_AGENTS: ReadonlySet<string | null> = new Set([
  "Filesystem",
  "Filesystem-qla-monitor",
]);
/** A bundle is left out, because its paths are those of a container. */
const PARENTS: ReadonlySet<string> = new Set(["group", "clone", "master"]);

/**
 * The mounts of top-level resources that depend on no other element than `rsc_defaults`. A change
 * keeps the objects of unchanged elements, and is planned beside the policy loop.
 */
const KNOWN = new WeakMap<
  XmlElement,
  { readonly defaults: XmlElement | undefined; readonly mounts: readonly Mount[] }
>();

/** In CIB order. A resource whose device depends on a rule is left out. */
export function configuredMounts(root: XmlElement): readonly Mount[] {
  const configuration = configurationOf(root);
  const defaults = children(configuration, "rsc_defaults");
  const resolve = resolver(configuration);
  const mountsIn = (element: XmlElement, parents: readonly XmlElement[]): readonly Mount[] => {
    if (PARENTS.has(element.name))
      return element.children.flatMap((inner) => mountsIn(inner, [element, ...parents]));
    if (element.name !== "primitive") return [];
    const template = templateOf(root, element);
    if (!isFileSystem(template ?? element)) return [];
    const own = withChildren(element, [...(template?.children ?? []), ...element.children]);
    const mount = mountOf([own, ...parents, ...defaults], resolve);
    return mount === null ? [] : [mount];
  };
  const isPlain = !defaults.some(hasReferences);
  return (child(configuration, "resources")?.children ?? []).flatMap((resource) => {
    const known = KNOWN.get(resource);
    if (known !== undefined && known.defaults === defaults[0]) return known.mounts;
    const mounts = mountsIn(resource, []);
    if (isPlain && !hasReferences(resource)) KNOWN.set(resource, { defaults: defaults[0], mounts });
    return mounts;
  });
}

function hasReferences({ attributes, children: inner }: XmlElement): boolean {
  return "template" in attributes || "id-ref" in attributes || inner.some(hasReferences);
}

function isFileSystem(definition: XmlElement): boolean {
  return (
    attribute(definition, "class") === "ocf" && MOUNT_AGENTS.has(attribute(definition, "type"))
  );
}

/** `owners` are the primitive and the elements from which it inherits, nearest first. */
function mountOf(owners: readonly XmlElement[], resolve: Resolve): Mount | null {
  const parameter = lookup(owners, "instance_attributes", resolve);
  const device = parameter("device") ?? "";
  const disk = diskName(device);
  if (disk === null) return null;
  const [fstype, text, runFsck] = [
    parameter("fstype"),
    parameter("options"),
    parameter("run_fsck"),
  ];
  const options = (text ?? "").split(",").map((option) => option.trim());
  const isRuled = fstype === null || text === null || runFsck === null;
  const access = isRuled ? "unknown" : accessOf({ fstype, options, runFsck });
  if (access === null) return null;
  const role = lookup(owners, "meta_attributes", resolve)("target-role");
  const clone = owners.find(({ name }) => name === "clone" || name === "master");
  const cloneMax = clone && lookup([clone], "meta_attributes", resolve)("clone-max");
  const mayBeTrue = (value: string | null): boolean =>
    value === null || parseBoolean(value) === true;
  return {
    id: attribute(owners[0]!, "id") ?? "",
    device,
    disk,
    access,
    subvolume: subvolumeOf(options),
    isEnabled: role !== null && role.toLowerCase() !== "stopped",
    isCopy: disk.kind !== "wwid" && mayBeTrue(parameter("uuid_is_shared")),
    clone: clone && cloneMax !== "0" && cloneMax !== "1" ? attribute(clone, "id") : null,
    hasOwnDisks: mayBeTrue(parameter("force_clones")),
    isReadOnly: isReadOnly(options),
  };
}

function lookup(owners: readonly XmlElement[], kind: string, resolve: Resolve): Lookup {
  const values = new Map<string | null, string | null>();
  for (const owner of owners) {
    const resolved = withChildren(owner, children(owner, kind).map(resolve));
    for (const set of setsByPrecedence(resolved, kind)) {
      for (const pair of children(set, "nvpair")) {
        const name = attribute(pair, "name") ?? attribute(resolve(pair), "name");
        const value = attribute(pair, "value") ?? attribute(resolve(pair), "value");
        if (value?.toLowerCase() === "#default") values.delete(name);
        else if (value !== null && !values.has(name))
          values.set(name, child(set, "rule") === null ? value : null);
      }
    }
  }
  return (name) => (values.has(name) ? (values.get(name) ?? null) : "");
}

/** Follows `id-ref`. The index is built on first use, because most documents have none. */
function resolver(configuration: XmlElement): Resolve {
  let byId: ReadonlyMap<string | null, XmlElement> | undefined;
  return (element) => {
    const reference = attribute(element, "id-ref");
    if (reference === null) return element;
    byId ??= new Map(
      [...descendants(configuration)]
        .filter(({ name }) => name === "nvpair" || name.endsWith("_attributes"))
        .map((one) => [attribute(one, "id"), one]),
    );
    return byId.get(reference) ?? element;
  };
}
