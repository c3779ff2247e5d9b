/** Evaluates the conditions that `quorate wait` waits for. Pure. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { isSameNode } from "@quorate/core";
import { blocksWork, isHeldByUser, isHold } from "@quorate/health";
import {
  type ClusterStatus,
  type NodeStatus,
  type ResourceStatus,
  isParticipating,
} from "@quorate/wire";

export type WaitGoal =
  | { readonly kind: "healthy" }
  | { readonly kind: "node"; readonly name: string }
  /** The node is online in another boot than `bootId`, and the cluster is healthy. */
  | { readonly kind: "reboot"; readonly name: string; readonly bootId: string | null }
  | { readonly kind: "resource"; readonly name: string };

/**
 * Returns why the goal is not met, or null if the goal is met.
 * @throws CommandFailure if the goal names a node or resource that does not exist
 */
export function unmetCondition(goal: WaitGoal, status: ClusterStatus): string | null {
  const { present, needed } = status.votes;
  const { phase = "off", message = "" } = status.twoNodes ?? {};
  const votes = `${present} votes, ${needed} needed`;
  if (!status.haveQuorum) return `there is no quorum: ${phase === "off" ? votes : message}`;
  if (status.view?.members.length === 0) return "the cluster is stopped";
  if (status.dc === null) return "there is no DC yet";
  if (goal.kind === "node" || goal.kind === "reboot") {
    const node = status.nodes.find(({ name }) => isSameNode(name, goal.name));
    if (node === undefined)
      throw new CommandFailure(EXIT.notFound, `the cluster has no node ${goal.name}`);
    if (!isUp(node)) return awayText(node);
    if (goal.kind === "node") return null;
    if (node.bootId === goal.bootId) return `${node.name} has not rebooted yet`;
  }
  if (goal.kind === "resource") {
    const resource = findResource(status.resources, goal.name);
    if (resource !== null) return holdOf(resource, status) ?? unmetResourceCondition(resource);
    throw new CommandFailure(EXIT.notFound, `the CIB has no resource ${goal.name}`);
  }
  const away = status.nodes.find((node) => !isUp(node));
  if (away !== undefined) return awayText(away);
  const [fencing] = status.pendingFencing;
  if (fencing !== undefined) return `${fencing.target} is being fenced`;
  if (phase !== "off" && phase !== "ready") return message;
  const wanted = status.resources.filter((one) => !isDisabled(one));
  // `whyUnserved` judges the stopped resources. But without a fence device, all count as unmanaged
  const isJudged = status.conditions.every(({ kind }) => kind !== "no-fencing");
  const lackOf = isJudged ? troubleWithin : unmetResourceCondition;
  const unmet =
    status.conditions.find(isHold)?.text ??
    wanted.map(lackOf).find((text) => text !== null) ??
    status.conditions.find(({ kind }) => kind === "cluster-stop")?.summary ??
    status.conditions.find(blocksWork)?.summary;
  // A resource is shown as started until its stop has ended
  return unmet ?? (status.isInTransition ? "actions are still in progress" : null);
}

/** A resource whose stop is held still runs, which is all that `wait resource` asks. */
function holdOf(resource: ResourceStatus, status: ClusterStatus): string | undefined {
  const names = [resource.id, resource.id.replace(/:\d+$/, "")];
  const own = status.conditions.find(
    (one) => isHold(one) && !isHeldByUser(one) && names.includes(one.resource!),
  );
  return own?.text ?? resource.children.map((one) => holdOf(one, status)).find((text) => text);
}

function troubleOf({ id, failed, blocked, pendingTask }: ResourceStatus): string | null {
  if (failed) return `${id} has failed`;
  if (blocked) return `${id} is blocked`;
  return pendingTask === null || pendingTask === "Monitoring" ? null : `${id}: ${pendingTask}`;
}

function troubleWithin(resource: ResourceStatus): string | null {
  const active = resource.children.filter(({ nodes }) => nodes.length > 0);
  return troubleOf(resource) ?? active.map(troubleWithin).find((text) => text !== null) ?? null;
}

function unmetResourceCondition(resource: ResourceStatus): string | null {
  const { id, kind, nodes, children } = resource;
  const trouble = troubleOf(resource);
  if (trouble !== null) return trouble;
  if (isDisabled(resource)) return `${id} is disabled`;
  // Ignore a clone's inactive instances, because a clone may have more instances than there are
  // eligible nodes
  const parts = kind === "clone" ? children.filter((one) => one.nodes.length > 0) : children;
  const lack = parts.map(unmetResourceCondition).find((text) => text !== null);
  if (lack !== undefined) return lack;
  return nodes.length === 0 ? `${id} is not running` : null;
}

/** True if the resource is disabled, or if all of its children are disabled. */
function isDisabled({ disabled, children }: ResourceStatus): boolean {
  return disabled || (children.length > 0 && children.every(isDisabled));
}

function findResource(resources: readonly ResourceStatus[], id: string): ResourceStatus | null {
  for (const resource of resources) {
    if (resource.id === id) return resource;
    const below = findResource(resource.children, id);
    if (below !== null) return below;
  }
  return null;
}

function isUp(node: NodeStatus): boolean {
  return isParticipating(node) && !node.unclean && !node.shutdown && node.suspect === undefined;
}

function awayText({ name, online, shutdown, state }: NodeStatus): string {
  return `${name} is ${online && shutdown ? "leaving" : state}`;
}
