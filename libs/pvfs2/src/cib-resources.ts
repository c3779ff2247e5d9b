/** Finds the CIB resources that make up a PVFS2 server: its address, file system and daemon. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  descendants,
  findById,
  readNvpairs,
  setsByPrecedence,
} from "@quorate/cib";
import { type ResourceTies, resourceTies } from "./resource-ties.ts";

export interface ClusterPart {
  readonly id: string;
  /** The agent, without its class and provider. */
  readonly type: string;
  readonly line: number | null;
  readonly parameters: ReadonlyMap<string, string>;
  /** The id of the resource's group or clone, or the resource's own id if it is in neither. */
  readonly top: string;
}

export interface ClusterParts {
  readonly daemons: readonly ClusterPart[];
  readonly addresses: readonly ClusterPart[];
  readonly mounts: readonly ClusterPart[];
  /** True if `part` always runs on the daemon's node, through a group or colocations. */
  readonly moveTogether: (part: ClusterPart, daemon: ClusterPart) => boolean;
  /** True if a group or mandatory orders start `part` before the daemon. */
  readonly startsBefore: (part: ClusterPart, daemon: ClusterPart) => boolean;
}

/** The PVFS2 agent's default for its `port` parameter. */
const PORT_DEFAULT = "3334";

export function clusterParts({ root }: Pick<Cib, "root">): ClusterParts {
  const configuration = child(root, "configuration") ?? root;
  const tops = child(configuration, "resources")?.children ?? [];
  const ofType = (pattern: RegExp, among: readonly XmlElement[]): readonly ClusterPart[] =>
    among.flatMap((top) =>
      [...descendants(top)]
        .filter((one) => one.name === "primitive" && pattern.test(typeOf(one, root)))
        .map((element) => partOf(element, top, root)),
    );
  const single = tops.filter(({ name }) => name === "primitive" || name === "group");
  let known: ResourceTies | undefined;
  const ties = (): ResourceTies => (known ??= resourceTies(configuration));
  return {
    daemons: ofType(/^PVFS2$/, single),
    addresses: ofType(/^(?:IPaddr2?|DemoAddress)$/, single),
    // Also matches Filesystem-qla-monitor from the 2007 PVFS2 guide
    mounts: ofType(/^(?:Demo)?Filesystem(?:-|$)/, tops),
    moveTogether: (part, daemon) => ties().isColocated(daemon.id, part.id),
    startsBefore: (part, daemon) => ties().predecessorsOf(daemon.id).has(part.id),
  };
}

export function ipOf({ parameters }: ClusterPart): string {
  // Heartbeat 2's IPaddr accepts a prefix length in `ip`
  return (parameters.get("ip") ?? "").replace(/\/.*$/, "").trim();
}

export function portOf({ parameters }: ClusterPart): string {
  return parameters.get("port") || PORT_DEFAULT;
}

function typeOf(element: XmlElement, root: XmlElement): string {
  return (
    attribute(element, "type") ?? attribute(templateOf(element, root) ?? element, "type") ?? ""
  );
}

function templateOf(element: XmlElement, root: XmlElement): XmlElement | null {
  const id = attribute(element, "template");
  return id === null ? null : findById(root, id);
}

function partOf(element: XmlElement, top: XmlElement, root: XmlElement): ClusterPart {
  const template = templateOf(element, root);
  const sets = [element, ...(template === null ? [] : [template])]
    .flatMap((owner) => setsByPrecedence(owner, "instance_attributes"))
    .map((set) => referred(set, root));
  const parameters = new Map<string, string>();
  for (const [name, value] of sets.flatMap((set) => [...readNvpairs(set)])) {
    if (!parameters.has(name)) parameters.set(name, value);
  }
  const id = attribute(element, "id") ?? "";
  const line = element.place?.line ?? null;
  return { id, type: typeOf(element, root), line, parameters, top: attribute(top, "id") ?? id };
}

function referred(set: XmlElement, root: XmlElement): XmlElement {
  const id = attribute(set, "id-ref");
  return id === null ? set : (findById(root, id) ?? set);
}
