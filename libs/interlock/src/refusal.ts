/** The interlock's answer to an action that must not be sent now. */
import type { NodeName, ResourceId } from "@quorate/core";

export type Role = "started" | "promoted";

export interface PossibleCopy {
  /** An instance of a unique clone has its number. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly role: Role;
  /**
   * Why the copy may exist: a result has shown it, its operation may have been sent, its probe is
   * due, the ledger does not cover the node, or the same transition is about to start it.
   */
  readonly basis: "active" | "granted" | "unprobed" | "uncovered" | "planned";
  /** For the target of a `migrate_to` without a result, the node that runs the operation. */
  readonly source?: NodeName;
  /** Such a copy may be active, but no user can rely on it. */
  readonly hasFailed?: boolean;
}

export interface Refusal {
  /**
   * `unconfirmed`: a probe could not tell whether a holder still runs.
   * `deleted`: the resource was created since a deletion whose stop is due.
   * `renamed`: it is similar to a deleted resource that has not stopped, and may be its new name.
   * `possible`: a copy may run beside the confirmed one, and cannot be stopped.
   * `disk`: another resource has the file system that the start would mount.
   * `provider`: the return to the role needs an unmanaged resource that is down.
   * `migration`: a guest stays on a node in standby, because its migration has failed.
   */
  readonly rule:
    | "copies"
    | "users"
    | "unconfirmed"
    | "deleted"
    | "renamed"
    | "possible"
    | "disk"
    | "provider"
    | "migration";
  readonly task: string;
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The copies that are in the way. */
  readonly holders: readonly PossibleCopy[];
  /**
   * For `possible`: why the copy was not stopped. For `disk`: the UUID. For `provider`: what
   * it needs, by which constraint. For `migration`: the failure.
   */
  readonly detail?: string;
}

const NAMED_HOLDERS_MAX = 3;

export function refusalText({ rule, task, resource, node, holders, detail }: Refusal): string {
  if (rule === "possible") return `${resource} may also run on ${node}: ${detail}`;
  if (rule === "migration") return `${resource} still runs on ${node}: ${detail}`;
  if (rule === "provider")
    return `the ${task} of ${resource} on ${node} is held, because it could not return: ${detail}`;
  if (rule === "unconfirmed")
    return `${resource} may still run on ${node}, and its agent there cannot check that`;
  const describe = (one: PossibleCopy): string => {
    if (rule === "deleted" || rule === "renamed")
      return `the deleted resource ${one.resource} may still run on ${one.node}`;
    if (rule === "disk") return diskText(one, detail);
    return rule === "copies" ? copyText(one, task) : useText(one, task);
  };
  const reasons = [...new Set(holders.map(describe))];
  const more = reasons.length - NAMED_HOLDERS_MAX;
  const named = [...reasons.slice(0, NAMED_HOLDERS_MAX), ...(more > 0 ? [`and ${more} more`] : [])];
  const why = named.length === 0 ? "the configuration does not allow it" : named.join(", ");
  return `the ${task} of ${resource} on ${node} is held: ${why}`;
}

function diskText({ resource, node, basis }: PossibleCopy, uuid: string = ""): string {
  const disk = `the same file system (UUID ${uuid})`;
  if (basis === "active") return `${resource} has ${disk} mounted on ${node}`;
  if (basis === "unprobed") return `${resource} may have ${disk} mounted on ${node}`;
  return `${resource} is about to mount ${disk} on ${node}`;
}

function useText({ resource }: PossibleCopy, task: string): string {
  const isLowering = task === "stop" || task === "demote";
  return isLowering ? `${resource} uses it there` : `${resource} is being stopped or demoted there`;
}

function copyText({ resource, node, role, basis }: PossibleCopy, task: string): string {
  const isPromotion = task === "promote" && role === "promoted";
  switch (basis) {
    case "active":
      return `${resource} may still ${isPromotion ? "be promoted" : "run"} on ${node}`;
    case "granted":
      return `a ${isPromotion ? "promotion" : "start"} of ${resource} may have begun on ${node}`;
    case "unprobed":
      return `${resource} has yet to be probed on ${node}`;
    case "uncovered":
      return `the resources on ${node} are unknown`;
    case "planned":
      return `${resource} is about to start on ${node}`;
  }
}
