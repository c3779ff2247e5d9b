/** Filters crm_mon's data to one node or resource, for `--node` and `--resource`. Pure. */
import { type Cib, findTag } from "@quorate/cib";
import { spelledNode } from "@quorate/cli";
import type { ResourceView } from "@quorate/status-view";
import type { MonView } from "./view.ts";

export interface Selection {
  /** A node name, or a tag that refers to several nodes. */
  readonly node: string | null;
  readonly resource: string | null;
  /**
   * If true, clones that run only on nodes that are filtered out are kept, and shown as inactive.
   */
  readonly keepsIdle: boolean;
}

export function selected(view: MonView, { node, resource, keepsIdle }: Selection): MonView {
  const ofResource = resource === null ? view : onlyResources(view, namesOf(view.cib, resource));
  if (node === null) return ofResource;
  const known = view.nodes.map(({ name }) => name);
  const names = [...namesOf(view.cib, node)].map((name) => spelledNode(name, known));
  return onlyNodes(ofResource, new Set(names), keepsIdle);
}

/**
 * Returns a set that contains `name`. If `name` is a tag, the set also contains the ids that the
 * tag refers to.
 */
function namesOf({ root }: Cib, name: string): ReadonlySet<string> {
  return new Set([name, ...(findTag(root, name) ?? [])]);
}

function onlyResources(view: MonView, names: ReadonlySet<string>): MonView {
  const isNamed = (id: string): boolean => names.has(id) || names.has(id.replace(/:\d+$/, ""));
  const resources = view.resources.flatMap((one) => keep(one, isNamed) ?? []);
  const ids = new Set(resources.flatMap(idsOf));
  const isShown = ({ resource }: { readonly resource: string }): boolean =>
    ids.has(resource) || isNamed(resource);
  const { state } = view;
  const failedOperations = state.failedOperations.filter(isShown);
  const failCounts = state.failCounts.filter(isShown);
  return { ...view, resources, state: { ...state, failedOperations, failCounts } };
}

function keep(resource: ResourceView, isNamed: (id: string) => boolean): ResourceView | null {
  if (isNamed(resource.id)) return resource;
  const inner = resource.children.flatMap((one) => keep(one, isNamed) ?? []);
  return inner.length === 0 ? null : { ...resource, children: inner };
}

function idsOf(resource: ResourceView): string[] {
  return [resource.id, resource.id.replace(/:\d+$/, ""), ...resource.children.flatMap(idsOf)];
}

function onlyNodes(view: MonView, names: ReadonlySet<string>, keepsIdle: boolean): MonView {
  const isThere = ({ node }: { readonly node: string }): boolean => names.has(node);
  const { state } = view;
  return {
    ...view,
    nodes: view.nodes.filter(({ name }) => names.has(name)),
    resources: view.resources
      .flatMap((one) => onNodes(one, names) ?? [])
      .filter((one) => keepsIdle || one.nodes.length > 0 || !runsElsewhere(view, one)),
    state: {
      ...state,
      failedOperations: state.failedOperations.filter(isThere),
      failCounts: state.failCounts.filter(isThere),
    },
  };
}

function runsElsewhere(view: MonView, { id }: ResourceView): boolean {
  return view.resources.some((one) => one.id === id && one.nodes.length > 0);
}

/**
 * Filters a resource to the nodes in `names`. Primitives that run only on other nodes are dropped,
 * but inactive primitives are kept.
 */
function onNodes(resource: ResourceView, names: ReadonlySet<string>): ResourceView | null {
  const nodes = resource.nodes.filter((name) => names.has(name));
  if (resource.kind === "primitive") {
    return nodes.length === 0 && resource.nodes.length > 0 ? null : { ...resource, nodes };
  }
  const inner = resource.children.flatMap((one) => onNodes(one, names) ?? []);
  return inner.length === 0 ? null : { ...resource, nodes, children: inner };
}
