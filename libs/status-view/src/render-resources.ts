/**
 * Renders resources in the style of crm_mon: primitives, groups, and clones collapsed into node
 * lists.
 */
import type { ResourceStatus } from "@quorate/wire";
import { bullet, bulletList } from "@quorate/terminal";

/**
 * A resource to display. `unique` is true for a globally unique clone; each instance of such a
 * clone gets its own line.
 */
export interface ResourceView extends ResourceStatus {
  readonly unique?: boolean;
  readonly failureIgnored?: boolean;
  readonly maintenance?: boolean;
  readonly lockedTo?: string;
  readonly children: readonly ResourceView[];
}

export interface ResourceOptions {
  readonly depth: number;
  /** If true, inactive resources are shown too. */
  readonly inactive: boolean;
  /** All cluster nodes, used to list the nodes on which a clone is stopped. */
  readonly nodes: readonly { readonly name: string; readonly unclean: boolean }[];
  /** If true, each clone instance gets its own line. */
  readonly detail?: boolean;
  /** If true, the line of a primitive does not name its nodes. */
  readonly stateOnly?: boolean;
  /** If true, a migration is shown with both its nodes, which Pacemaker's tools do not do. */
  readonly migrations?: boolean;
}

export function renderResources(
  resources: readonly ResourceView[],
  options: ResourceOptions,
): string[] {
  return resources
    .filter((resource) => isShown(resource, options))
    .flatMap((resource) => renderResource(resource, options));
}

/** Pacemaker's tools print the last known role instead, which resource agents rely on. */
export function withUnknownRole(resource: ResourceStatus): ResourceStatus {
  if (resource.unseen !== true) return resource;
  return { ...resource, role: "Unknown", children: resource.children.map(withUnknownRole) };
}

export interface ResourceCounts {
  /** The number of configured primitive instances. */
  readonly instances: number;
  readonly disabled: number;
  readonly blocked: number;
}

export function countResources(resources: readonly ResourceStatus[]): ResourceCounts {
  const leaves = resources.flatMap(leavesOf).filter(({ orphan }) => !orphan);
  return {
    instances: leaves.length,
    disabled: leaves.filter(({ disabled }) => disabled).length,
    blocked: leaves.filter(({ blocked }) => blocked).length,
  };
}

/** Returns the primitives within a resource, or the resource itself if it is one. */
export function leavesOf(resource: ResourceView): ResourceView[] {
  return resource.kind === "primitive" ? [resource] : resource.children.flatMap(leavesOf);
}

/**
 * True if the resource should be listed. A resource that is active, failed or blocked, or has a
 * pending operation, is listed even without the `inactive` option.
 */
function isShown(resource: ResourceView, { inactive }: ResourceOptions): boolean {
  return (
    inactive ||
    leavesOf(resource).some(
      (leaf) => isActive(leaf) || leaf.failed || leaf.blocked || leaf.pendingTask !== null,
    )
  );
}

function isActive(resource: ResourceStatus): boolean {
  return resource.nodes.length > 0;
}

function renderResource(resource: ResourceView, options: ResourceOptions): string[] {
  switch (resource.kind) {
    case "primitive":
      return primitiveLines(resource, resource.id, options);
    case "group":
      return groupLines(resource, resource.id, options);
    case "clone":
      return cloneLines(resource, options);
    case "bundle":
    case "unknown":
      return [
        ...bullet(options.depth, `Container bundle: ${resource.id}${flags(wholeFlags(resource))}:`),
        ...renderResources(resource.children, deeper(options)),
      ];
  }
}

function deeper(options: ResourceOptions): ResourceOptions {
  return { ...options, depth: options.depth + 1 };
}

/** Renders name, agent and state as tab-separated columns. */
function primitiveLines(resource: ResourceView, name: string, options: ResourceOptions): string[] {
  const { class: standard = "", provider = null, type = "" } = resource.agent ?? {};
  const names = [standard, provider, type].filter((part) => part !== null && part !== "");
  const agent = resource.agent === null ? "" : `\t(${names.join(":")}):`;
  return bullet(options.depth, `${name}${agent}\t ${stateText(resource, options)}`);
}

/**
 * The label of a pending monitor operation. Unlike other pending operations, a monitor does not
 * change the resource's role, so the status shows both the role and this label.
 */
const MONITORING = "Monitoring";

function stateText(resource: ResourceView, options: ResourceOptions): string {
  const words: string[] = [];
  if (resource.orphan) words.push("ORPHANED");
  if (resource.failed) words.push("FAILED");
  const isMonitoring = resource.pendingTask === MONITORING;
  if (resource.pendingTask !== null && !isMonitoring) words.push(resource.pendingTask);
  else if (!resource.failed || resource.role === "Promoted" || resource.role === "Unpromoted")
    words.push(resource.role);
  const notes = [
    ...(options.stateOnly !== true && onUnclean(resource, options) ? ["UNCLEAN"] : []),
    ...(isMonitoring ? [MONITORING] : []),
    ...(resource.disabled ? ["disabled"] : []),
    ...holds(resource),
  ];
  if (options.stateOnly === true) return `${words.join(" ")}${flags(notes)}`;
  const { migration } = resource;
  if (options.migrations === true && migration !== undefined)
    return `Migrating ${migration.source} -> ${migration.target}${flags(notes)}`;
  const [node = resource.pendingNode] = resource.nodes;
  if (resource.nodes.length > 1)
    return `${words.join(" ")}${flags(notes)} [ ${resource.nodes.join(" ")} ]`;
  return `${words.join(" ")}${node === undefined ? "" : ` ${node}`}${flags(notes)}`;
}

function holds(resource: ResourceView): string[] {
  if (resource.blocked) return ["blocked"];
  return resource.unmanaged ? ["unmanaged"] : [];
}

function onUnclean(resource: ResourceView, { nodes }: ResourceOptions): boolean {
  return resource.nodes.some((name) => nodes.some((node) => node.name === name && node.unclean));
}

/**
 * Returns the labels "disabled" and "unmanaged" as they apply to a group, clone or bundle. Omits
 * "unmanaged" if a member is blocked, because the member's own line already shows that.
 */
function wholeFlags(resource: ResourceView): string[] {
  const unmanaged = resource.unmanaged && leavesOf(resource).every(({ blocked }) => !blocked);
  return [...(resource.disabled ? ["disabled"] : []), ...(unmanaged ? ["unmanaged"] : [])];
}

function flags(words: readonly string[]): string {
  return words.length === 0 ? "" : ` (${words.join(", ")})`;
}

function groupLines(resource: ResourceView, name: string, options: ResourceOptions): string[] {
  const shown = resource.children.filter((member) => isShown(member, options));
  const hidden = resource.children.length - shown.length;
  const notes = [
    ...(hidden > 0 ? [`${hidden} member${hidden > 1 ? "s" : ""} inactive`] : []),
    ...wholeFlags(resource),
  ];
  const members = shown.flatMap((member) => renderMember(member, deeper(options)));
  return [...bullet(options.depth, `Resource Group: ${name}${flags(notes)}:`), ...members];
}

/**
 * Renders a member of a group or clone under its configured id, without the instance suffix (such
 * as `:0`) of an anonymous clone.
 */
function renderMember(member: ResourceView, options: ResourceOptions): string[] {
  return member.kind === "primitive"
    ? primitiveLines(member, memberName(member), options)
    : renderResource(member, options);
}

/** Returns the resource's configured id, without any instance suffix: `child:0` becomes `child`. */
function memberName(resource: ResourceStatus): string {
  return resource.id.replace(/:\d+$/, "");
}

/**
 * Collapses healthy clone instances into one node list per role. Every other instance gets its own
 * line.
 */
function cloneLines(clone: ResourceView, options: ResourceOptions): string[] {
  const unique = clone.unique ?? false;
  const member = clone.children[0] === undefined ? "" : ` [${memberName(clone.children[0])}]`;
  const notes = [
    ...(clone.promotable ? ["promotable"] : []),
    ...(unique ? ["unique"] : []),
    ...wholeFlags(clone),
  ];
  const title = bullet(options.depth, `Clone Set: ${clone.id}${member}${flags(notes)}:`);
  const inner = deeper(options);
  if (unique) return [...title, ...renderResources(clone.children, inner)];
  if (options.detail === true)
    return [...title, ...clone.children.flatMap((instance) => renderMember(instance, inner))];
  const folded = clone.children.filter((instance) => isFoldable(instance, clone, options));
  const single = clone.children.filter(
    (instance) => isActiveOrWrong(instance, options) && !folded.includes(instance),
  );
  const lists = (["Promoted", "Unpromoted", "Started"] as const).flatMap((role) => {
    const names = folded.filter((instance) => instance.role === role).flatMap(({ nodes }) => nodes);
    return names.length === 0 ? [] : bulletList(inner.depth, role, [...names].sort(byName));
  });
  const singles = single.flatMap((instance) =>
    instance.kind === "group"
      ? groupLines(instance, instance.id, inner)
      : renderMember(instance, inner),
  );
  return [...title, ...singles, ...lists, ...stoppedList(clone, inner)];
}

function isActiveOrWrong(instance: ResourceView, options: ResourceOptions): boolean {
  return isShown(instance, { ...options, inactive: false });
}

/**
 * True if a clone instance can be collapsed into the clone's node list: the instance runs on one
 * node in one role, and has no label such as failed or blocked.
 */
function isFoldable(
  instance: ResourceView,
  clone: ResourceView,
  options: ResourceOptions,
): boolean {
  const leaves = leavesOf(instance);
  const calm = leaves.every(
    (leaf) =>
      !leaf.failed &&
      !leaf.blocked &&
      !leaf.orphan &&
      leaf.pendingTask === null &&
      leaf.role !== "Unknown" &&
      leaf.unmanaged === clone.unmanaged &&
      leaf.role === leaves[0]?.role,
  );
  return (
    calm &&
    leaves.every((leaf) => leaf.nodes.length === 1 && leaf.nodes[0] === leaves[0]?.nodes[0]) &&
    !onUnclean(instance, options)
  );
}

function isActiveOrStarting(instance: ResourceView): boolean {
  return leavesOf(instance).some((leaf) => isActive(leaf) || leaf.pendingNode !== undefined);
}

function stoppedList(clone: ResourceView, options: ResourceOptions): string[] {
  if (!options.inactive || clone.children.every(isActiveOrStarting)) return [];
  const busy = new Set(
    leavesOf(clone).flatMap(({ nodes, pendingNode }) => [...nodes, pendingNode]),
  );
  const idle = options.nodes.map(({ name }) => name).filter((name) => !busy.has(name));
  if (idle.length === 0) return [];
  const isUnknown = leavesOf(clone).some((leaf) => leaf.role === "Unknown" && !isActive(leaf));
  const stopped = clone.disabled ? "Stopped (disabled)" : "Stopped";
  return bulletList(options.depth, isUnknown ? "Unknown" : stopped, idle.sort(byName));
}

function byName(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
