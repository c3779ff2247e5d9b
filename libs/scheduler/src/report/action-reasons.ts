/** Explains why an action is planned, as a chain of causes that leads back to the root cause. */
import { UNKNOWN_PARAMETERS } from "../actions/definition-changes.ts";
import { findFence } from "../actions/fence-action.ts";
import { willExecute } from "../actions/notifications.ts";
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { cloneOf, currentNode, displayId, leavesOf, promotionOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";

/** Maximum length of a reported chain of causes. */
const CHAIN_MAX = 12;

/** Returns the causes of a resource's actions, from the immediate cause to the root cause. */
export function causesOf(
  cluster: Cluster,
  resource: Resource,
  actions: readonly PlannedAction[],
): string[] {
  const causes = new Set<string>();
  const current = currentNode(resource);
  const blocked = actions.some((action) => !action.runnable);
  if (current !== null && resource.assigned !== null && current !== resource.assigned) {
    causes.add(`${displayId(resource)} ${blocked ? "cannot" : "must"} move from ${current.name}`);
  }
  if (resource.amendmentReason !== null) causes.add(resource.amendmentReason);
  const chain = actions.flatMap(chainOf);
  for (const step of chain) {
    const text = actions.includes(step) ? ownFact(step) : stepText(step, resource);
    if (text !== null) causes.add(text);
  }
  const origin = chain.at(-1)?.resource ?? resource;
  if (origin !== resource && origin.kind === "primitive")
    departureFacts(cluster, origin).forEach((text) => causes.add(text));
  departureFacts(cluster, resource).forEach((text) => causes.add(text));
  placeFacts(resource).forEach((text) => causes.add(text));
  return [...causes];
}

/** Returns the action followed by its chain of causes. */
function chainOf(action: PlannedAction): PlannedAction[] {
  const chain: PlannedAction[] = [];
  for (
    let at: PlannedAction | null = action;
    at !== null && chain.length < CHAIN_MAX && !chain.includes(at);
    at = at.cause
  )
    chain.push(at);
  return chain;
}

/**
 * Describes one step in a chain of causes. Returns null for an action of `resource` itself that is
 * not a root cause, because saying that a resource's stop and start imply each other explains
 * nothing.
 */
function stepText(step: PlannedAction, resource: Resource): string | null {
  if (step.task === "stonith")
    return isUnfencing(step) ? unfencingText(step) : `${step.node?.name ?? ""} is to be fenced`;
  const fact = ownFact(step);
  if (fact !== null || step.resource === resource) return fact;
  if (step.resource === null && step.key.includes("one-or-more:")) return gateText(step);
  const name = step.resource === null ? step.key : displayId(step.resource);
  const place = step.node === null ? "" : ` on ${step.node.name}`;
  return `${name} ${step.runnable ? "must" : "cannot"} ${VERBS[step.task] ?? step.task}${place}`;
}

/**
 * The verbs to use in messages of the form "RESOURCE must ...", for tasks whose names do not fit
 * there.
 */
const VERBS: Readonly<Record<string, string>> = {
  running: "start",
  stopped: "stop",
  promoted: "be promoted",
  promote: "be promoted",
  demoted: "be demoted",
  demote: "be demoted",
  migrate_to: "migrate",
  migrate_from: "migrate",
};

/**
 * Describes a one-or-more pseudo action, which waits for one member of a set or for a minimum
 * number of clone instances.
 */
function gateText({ key, runnable }: PlannedAction): string {
  const id = key.slice(key.indexOf(":") + 1);
  if (key.startsWith("clone"))
    return runnable
      ? `order constraint ${id} requires enough clone instances to start first`
      : `too few clone instances can start to satisfy order constraint ${id}`;
  return runnable
    ? `one resource of set ${id} must start first`
    : `no resource of set ${id} can start`;
}

/**
 * Describes the reason recorded on the action if that reason is a root cause, such as a loss of
 * quorum. Otherwise returns null.
 */
function ownFact(action: PlannedAction): string | null {
  const name = action.resource === null ? action.key : displayId(action.resource);
  switch (action.reason) {
    case "no quorum":
      return "the cluster has no quorum";
    case "quorum freeze":
      return "the cluster has no quorum and no-quorum-policy is freeze";
    // A parameter change explains a restart, but not a permanent stop.
    case "resource definition change":
      return isAssigned(action) ? `the parameters of ${name} were changed` : null;
    case UNKNOWN_PARAMETERS:
      return isAssigned(action)
        ? `the parameters that ${name} was started with are unknown (its history has no op-digest)`
        : null;
    case "being multiply active":
      return `${name} is active on more than one node`;
    case null:
      return null;
    default:
      return null;
  }
}

function isAssigned({ resource }: PlannedAction): boolean {
  return resource !== null && resource.assigned !== null;
}

/** Describes the problems of the resource on its current node. */
function departureFacts(cluster: Cluster, resource: Resource): string[] {
  const current = currentNode(resource);
  if (current === null) return [];
  const failure = resource.failures[current.index];
  const facts = failure !== undefined && failure !== "" && resource.failed ? [failure] : [];
  if (resource.runningOn.length > 1)
    facts.push(
      `${displayId(resource)} is active on ${resource.runningOn.map((node) => node.name).join(" and ")}`,
    );
  const leaves =
    current !== resource.assigned && isAvailable(current) && resource.scores.get(current.index) < 0;
  return [...facts, ...nodeFacts(cluster, current), ...(leaves ? banFacts(resource, current) : [])];
}

/**
 * Describes the ban that keeps this resource, or a resource that must run with it, off the node.
 */
function banFacts(resource: Resource, node: Node): string[] {
  const open = [resource],
    seen = new Set<Resource>();
  for (let at = open.shift(); at !== undefined; at = open.shift()) {
    if (seen.has(at)) continue;
    seen.add(at);
    const term = at.terms.find(
      (one) =>
        one.node === node.index && one.term.score <= -INFINITY && one.term.source !== "colocation",
    )?.term;
    if (term !== undefined) return [`${displayId(at)} must not run on ${node.name}: ${term.text}`];
    open.push(
      ...asPrimary(at)
        .filter((one) => one.score >= INFINITY)
        .map((one) => one.dependent),
      ...asDependent(at)
        .filter((one) => one.score >= INFINITY)
        .map((one) => one.primary),
    );
  }
  return [];
}

function nodeFacts(cluster: Cluster, node: Node): string[] {
  if (node.unclean) {
    const fences = [findFence(cluster, node, "reboot"), findFence(cluster, node, "off")];
    return [
      fences.some((fence) => fence?.optional === false)
        ? `${node.name} is to be fenced`
        : `${node.name} cannot be fenced`,
      lossText(node),
    ];
  }
  if (node.shutdown) return [`${node.name} is shutting down`];
  if (node.rolling?.isDrained === true) return [`${node.name} is drained by a rolling run`];
  if (node.standby && !node.pending) return [`${node.name} is in standby`];
  return node.online ? [] : [`${node.name} is offline`];
}

/** Describes why a node must be fenced. */
function lossText(node: Node): string {
  const reason = node.fenceReason ?? "node is unclean";
  const cause = node.fenceCause ?? reason;
  if (node.isLost) return `${node.name} is lost: ${cause}`;
  if (node.unseen) return `${node.name} has not been seen since the cluster started`;
  return `${node.name} is unclean: ${cause}`;
}

function isUnfencing(action: PlannedAction): boolean {
  return action.extraMeta?.get("stonith_action") === "on";
}

/** Describes an unfencing, which must precede the start of resources that require it. */
function unfencingText({ node, reason }: PlannedAction): string {
  return `${node?.name ?? ""} must be unfenced: ${reason ?? "the parameters of a fence device were changed"}`;
}

/**
 * Explains why the resource was assigned to its node. For a colocated resource, explains the
 * placement of its colocation primary.
 */
function placeFacts(resource: Resource): string[] {
  const facts: string[] = [];
  let at = resource;
  for (let depth = 0; depth < CHAIN_MAX; depth++) {
    const primary = primaryOf(at);
    if (primary === null) break;
    facts.push(`${displayId(at)} is colocated with ${displayId(primary)}`);
    at = primary;
  }
  if (at.choice !== null) facts.push(at.choice);
  const promotion = promotionOf(resource);
  const changes = (resource.role === "Promoted") !== (resource.nextRole === "Promoted");
  if (changes && promotion !== null && promotion.choice !== null) facts.unshift(promotion.choice);
  return facts;
}

/** Returns the resource's mandatory colocation primary, if both are assigned to the same node. */
function primaryOf(resource: Resource): Resource | null {
  if (resource.assigned === null) return null;
  const colocation = asDependent(resource).find(
    (one) =>
      one.score >= INFINITY &&
      one.primary.kind === "primitive" &&
      one.primary.assigned === resource.assigned,
  );
  return colocation?.primary ?? null;
}

/** Returns a one-sentence reason for a graph action. The result is never empty. */
export function explainAction(cluster: Cluster, action: PlannedAction): string {
  if (action.task === "stonith") {
    if (isUnfencing(action)) return unfencingText(action);
    return action.node === null ? "node is unclean" : lossText(action.node);
  }
  if (action.resource === null) return action.reason ?? action.task;
  const name = displayId(action.resource);
  switch (action.task) {
    case "notify":
    case "notified":
      return notificationText(action);
    case "monitor":
      if (action.intervalMs > 0)
        return `${name} is monitored every ${action.intervalMs} ms while it runs`;
      return `the state of ${name} on ${action.node?.name ?? ""} is not known`;
    case "cancel":
      return `the monitor of ${name} is no longer needed`;
    case "delete":
      return `the history of ${name} is out of date`;
    case "clear_failcount":
      return `clearing the fail count of ${name}: ${action.reason ?? "it is obsolete"}`;
    default:
      break;
  }
  if (action.resource.kind !== "primitive") return `members of ${name}`;
  const causes = causesOf(cluster, action.resource, [action]);
  return causes[0] ?? action.reason ?? `${name} must ${action.task}`;
}

/** Describes a notification by the actions that it announces. */
function notificationText({ resource, notification }: PlannedAction): string {
  const clone = resource === null ? null : cloneOf(resource);
  if (resource === null || notification === null || clone === null) return "notification";
  const doing = leavesOf(clone).flatMap((instance) =>
    instance.actions.filter((action) => action.task === notification.task && willExecute(action)),
  );
  const places = [
    ...new Set(
      doing.map((action) => `${displayId(action.resource ?? clone)} on ${action.node?.name ?? ""}`),
    ),
  ].join(", ");
  const before = notification.type.endsWith("pre");
  return before
    ? `instances of ${clone.id} are notified before the ${notification.task} of ${places}`
    : `instances of ${clone.id} are notified after the ${notification.task} of ${places}`;
}
