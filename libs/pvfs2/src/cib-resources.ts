/** Finds the CIB resources that make up a PVFS2 server: its address, file system and daemon. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  findById,
  readNvpairs,
  setsByPrecedence,
} from "@quorate/cib";

export interface ClusterPart {
  readonly id: string;
  readonly line: number | null;
  readonly parameters: ReadonlyMap<string, string>;
  /** The id of the resource's group, or the resource's own id if it is not in a group. */
  readonly top: string;
}

export interface ClusterParts {
  readonly daemons: readonly ClusterPart[];
  readonly addresses: readonly ClusterPart[];
  readonly mounts: readonly ClusterPart[];
  /**
   * True if the two resources always run on the same node, through a group or colocation
   * constraints.
   */
  readonly moveTogether: (a: ClusterPart, b: ClusterPart) => boolean;
}

export function clusterParts({ root }: Cib): ClusterParts {
  const configuration = child(root, "configuration") ?? root;
  const tops = child(configuration, "resources")?.children ?? [];
  const parts = tops
    .filter(({ name }) => name === "primitive" || name === "group")
    .flatMap((top) =>
      [...descendants(top)]
        .filter(({ name }) => name === "primitive")
        .map((element) => ({ type: typeOf(element, root), part: partOf(element, top, root) })),
    );
  const ofType = (pattern: RegExp): readonly ClusterPart[] =>
    parts.filter(({ type }) => pattern.test(type)).map(({ part }) => part);
  const bond = colocated(child(configuration, "constraints"));
  return {
    daemons: ofType(/^PVFS2$/),
    addresses: ofType(/^IPaddr2?$/),
    // Also matches Filesystem-qla-monitor from the 2007 PVFS2 guide
    mounts: ofType(/^Filesystem(?:-|$)/),
    moveTogether: (a, b) => a.top === b.top || bond([a.id, a.top], [b.id, b.top]),
  };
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
  return { id, line: element.place?.line ?? null, parameters, top: attribute(top, "id") ?? id };
}

function referred(set: XmlElement, root: XmlElement): XmlElement {
  const id = attribute(set, "id-ref");
  return id === null ? set : (findById(root, id) ?? set);
}

type Bond = (a: readonly string[], b: readonly string[]) => boolean;

/** Returns a test for whether ids are linked by mandatory colocations, directly or transitively. */
function colocated(constraints: XmlElement | null): Bond {
  const leaders = new Map<string, string>();
  const leaderOf = (id: string): string => {
    let at = id;
    for (let next = leaders.get(at); next !== undefined; next = leaders.get(at)) at = next;
    return at;
  };
  for (const constraint of constraints === null ? [] : children(constraints, "rsc_colocation")) {
    if (!/^\+?(?:INFINITY|1000000)$/i.test(attribute(constraint, "score") ?? "INFINITY")) continue;
    const [first, ...others] = [
      attribute(constraint, "rsc"),
      attribute(constraint, "with-rsc"),
      ...[...descendants(constraint)]
        .filter(({ name }) => name === "resource_ref")
        .map((one) => attribute(one, "id")),
    ].filter((id) => id !== null);
    for (const other of others) {
      const [a, b] = [leaderOf(first!), leaderOf(other)];
      if (a !== b) leaders.set(a, b);
    }
  }
  return (a, b) => a.some((one) => b.some((other) => leaderOf(one) === leaderOf(other)));
}
