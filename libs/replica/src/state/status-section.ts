/**
 * Reads and writes the CIB's `status` section: each node's `node_state` element, with the node's
 * operation history and transient attributes.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  makeElement,
  updateStatus,
  withChild,
} from "@quorate/cib";
import { withAttribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";

/** A node's status as the scheduler reads it from `node_state` (1-state D5, D6). */
export type NodeStatus = "member" | "joining" | "lost" | "down";

const STATUS_ATTRIBUTES: Readonly<Record<NodeStatus, Readonly<Record<string, string>>>> = {
  member: { in_ccm: "true", crmd: "online", join: "member", expected: "member" },
  joining: { in_ccm: "true", crmd: "offline", join: "down", expected: "down" },
  lost: { in_ccm: "false", crmd: "offline", join: "down", expected: "member" },
  down: { in_ccm: "false", crmd: "offline", join: "down", expected: "down" },
};

export function nodeState(cib: Cib, node: NodeName): XmlElement | null {
  const status = child(cib.root, "status");
  return (
    (status === null ? [] : children(status, "node_state")).find(
      (e) => attribute(e, "uname") === node,
    ) ?? null
  );
}

/**
 * Updates a node's `node_state` element, creating the element if needed. If `change` returns null,
 * the element is removed.
 */
export function changeNodeState(
  cib: Cib,
  node: NodeName,
  change: (state: XmlElement) => XmlElement | null,
): Cib {
  const id = nodeId(cib, node);
  return updateStatus(cib, (status) => {
    const at = status.children.findIndex(
      (e) => e.name === "node_state" && attribute(e, "uname") === node,
    );
    const before = at >= 0 ? status.children[at]! : makeElement("node_state", { id, uname: node });
    const after = change(before);
    const kept = status.children.filter((_, index) => index !== at);
    if (after === null) return { ...status, children: kept };
    return {
      ...status,
      children:
        at >= 0 ? status.children.map((e, index) => (index === at ? after : e)) : [...kept, after],
    };
  });
}

export function setNodeStatus(state: XmlElement, status: NodeStatus): XmlElement {
  const kept = status === "joining" || status === "down" ? withFenceReason(state, null) : state;
  const attributes = {
    ...kept.attributes,
    ...STATUS_ATTRIBUTES[status],
    "crm-debug-origin": "quorate",
  };
  return { ...kept, attributes };
}

/**
 * Sets the reason that the scheduler reports as the cause of the node's fencing. A null `reason`
 * removes the stored reason.
 */
export function withFenceReason(state: XmlElement, reason: string | null): XmlElement {
  return withAttribute(state, "fence-reason", reason);
}

/** Clears the node's operation history and transient attributes, after fencing or a reboot. */
export function clearHistory(state: XmlElement): XmlElement {
  return {
    ...state,
    children: state.children.filter(
      ({ name }) => name !== "lrm" && name !== "transient_attributes",
    ),
  };
}

/** The `lrm_resource` elements of a node. The schema allows nothing else among them. */
export function historyOf(state: XmlElement): readonly XmlElement[] {
  const lrm = child(state, "lrm");
  const resources = lrm === null ? null : child(lrm, "lrm_resources");
  return resources?.children ?? [];
}

/** The `lrm_resource` element of one resource on a node. */
export function resourceHistory(cib: Cib, node: NodeName, resource: ResourceId): XmlElement | null {
  const state = nodeState(cib, node);
  return state === null ? null : (historyOf(state)[positionOf(state, resource)] ?? null);
}

/**
 * Where each history was last found. The key is the attributes of the `node_state`, which a result
 * does not replace. A hint is verified before it is used, so it cannot change any outcome.
 */
const positionHints = new WeakMap<XmlElement["attributes"], Map<ResourceId, number>>();

function positionOf(state: XmlElement, resource: ResourceId): number {
  const all = historyOf(state);
  const hints = positionHints.get(state.attributes) ?? new Map<ResourceId, number>();
  const hint = hints.get(resource);
  if (hint !== undefined && all[hint]?.attributes["id"] === resource) return hint;
  const at = all.findLastIndex(({ attributes }) => attributes["id"] === resource);
  // Forget the resources that were deleted
  if (hints.size > 2 * all.length) hints.clear();
  if (at >= 0) positionHints.set(state.attributes, hints.set(resource, at));
  return at;
}

/** The entry of an `lrm_resource` that records the resource's last failure. */
export function lastFailureOf(history: XmlElement): XmlElement | null {
  const id = `${attribute(history, "id")}_last_failure_0`;
  return history.children.find((entry) => attribute(entry, "id") === id) ?? null;
}

export function withHistory(state: XmlElement, resources: readonly XmlElement[]): XmlElement {
  const lrm = makeElement("lrm", { id: attribute(state, "id") ?? "" }, [
    makeElement("lrm_resources", {}, resources),
  ]);
  return { ...state, children: [lrm, ...state.children.filter(({ name }) => name !== "lrm")] };
}

/**
 * Changes the operation history of one resource on a node. `change` receives null if the resource
 * has no history, and returns null to remove the history.
 */
export function changeResourceHistory(
  state: XmlElement,
  resource: ResourceId,
  change: (history: XmlElement | null) => XmlElement | null,
): XmlElement {
  const all = historyOf(state);
  const at = positionOf(state, resource);
  const after = change(all[at] ?? null);
  if (at < 0) return after === null ? state : withHistory(state, all.concat([after]));
  return withHistory(state, after === null ? all.toSpliced(at, 1) : all.with(at, after));
}

/** Transient attributes of the node by name. */
export function transientAttributes(state: XmlElement): ReadonlyMap<string, string> {
  const holder = child(state, "transient_attributes");
  const set = holder === null ? null : child(holder, "instance_attributes");
  return new Map(
    (set === null ? [] : children(set, "nvpair")).map((pair) => [
      attribute(pair, "name") ?? "",
      attribute(pair, "value") ?? "",
    ]),
  );
}

export function transientAttribute(cib: Cib, node: NodeName, name: string): string | null {
  const state = nodeState(cib, node);
  return state === null ? null : (transientAttributes(state).get(name) ?? null);
}

/** Returns a node attribute. A transient value takes precedence over a configured value. */
export function nodeAttribute(cib: Cib, node: NodeName, name: string): string | null {
  const state = nodeState(cib, node);
  const transient = state === null ? undefined : transientAttributes(state).get(name);
  if (transient !== undefined) return transient;
  const configured = configuredNode(cib, node);
  const sets = configured === undefined ? [] : children(configured, "instance_attributes");
  const pair = sets
    .flatMap((set) => children(set, "nvpair"))
    .find((one) => attribute(one, "name") === name);
  return pair === undefined ? null : attribute(pair, "value");
}

export function withTransientAttributes(
  state: XmlElement,
  values: ReadonlyMap<string, string>,
): XmlElement {
  const id = attribute(state, "id") ?? "";
  const rest = state.children.filter(({ name }) => name !== "transient_attributes");
  if (values.size === 0) return { ...state, children: rest };
  const pairs = [...values].map(([name, value]) =>
    makeElement("nvpair", { id: `status-${id}-${idSafe(name)}`, name, value }),
  );
  const set = makeElement("instance_attributes", { id: `status-${id}` }, pairs);
  return { ...state, children: [...rest, makeElement("transient_attributes", { id }, [set])] };
}

/** Adds any missing nodes to the `nodes` section, as Heartbeat 2 did. */
export function withConfiguredNodes(cib: Cib, names: readonly NodeName[]): Cib {
  const configuration = child(cib.root, "configuration") ?? makeElement("configuration");
  const nodes = child(configuration, "nodes") ?? makeElement("nodes");
  const known = new Set(children(nodes, "node").map((e) => attribute(e, "uname")));
  const missing = names.filter((name) => !known.has(name));
  if (missing.length === 0) return cib;
  const added = missing.map((name) =>
    makeElement("node", { id: name, uname: name, type: "member" }),
  );
  return {
    ...cib,
    root: withChild(
      cib.root,
      withChild(configuration, { ...nodes, children: [...nodes.children, ...added] }),
    ),
  };
}

/** Removes a node from the `nodes` section. */
export function withoutNode(cib: Cib, node: NodeName): Cib {
  const configuration = child(cib.root, "configuration") ?? makeElement("configuration");
  const nodes = child(configuration, "nodes") ?? makeElement("nodes");
  const kept = nodes.children.filter((e) => attribute(e, "uname") !== node);
  return {
    ...cib,
    root: withChild(cib.root, withChild(configuration, { ...nodes, children: kept })),
  };
}

/** Returns the node's configured id, or its name if it is not configured yet. */
export function nodeId(cib: Cib, node: NodeName): string {
  const found = configuredNode(cib, node);
  return (found === undefined ? null : attribute(found, "id")) ?? node;
}

function configuredNode(cib: Cib, node: NodeName): XmlElement | undefined {
  const configuration = child(cib.root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  return (nodes === null ? [] : children(nodes, "node")).find(
    (e) => attribute(e, "uname") === node,
  );
}

function idSafe(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9._-]/g, ".");
}
