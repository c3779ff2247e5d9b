/** Filters the view to one node or resource, for `--node` and `--resource`. Pure. */
import { type Cib, findTag } from "@quorate/cib";
import type { ResourceView } from "@quorate/status-view";
import type { MonView } from "./view.ts";

export interface Selection {
  /** A node name, or a tag that refers to several nodes. */
  readonly node: string | null;
  readonly resource: string | null;
  /** Keep clones that run only on other nodes, and show them as inactive. */
  readonly keepsIdle: boolean;
}

export function selected(view: MonView, { node, resource, keepsIdle }: Selection): MonView {
  const ofResource = resource === null ? view : onlyResources(view, namesOf(view.cib, resource));
  return node === null ? ofResource : onlyNodes(ofResource, namesOf(view.cib, node), keepsIdle);
}

/** Returns `name` and, if it is a tag, the ids that it refers to. */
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

/** Drops primitives that run only on other nodes, but keeps inactive primitives. */
function onNodes(resource: ResourceView, names: ReadonlySet<string>): ResourceView | null {
  const nodes = resource.nodes.filter((name) => names.has(name));
  if (resource.kind === "primitive") {
    return nodes.length === 0 && resource.nodes.length > 0 ? null : { ...resource, nodes };
  }
  const inner = resource.children.flatMap((one) => onNodes(one, names) ?? []);
  return inner.length === 0 ? null : { ...resource, nodes, children: inner };
}
