/** Judges an action that the interlock refuses, and chooses the remedy. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { ClusterState, ResourceState } from "@quorate/scheduler";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

interface Copy {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** The interlock's refusal, with its text as the `cause`. */
export interface HeldAction extends Copy {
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
  readonly holders: readonly Copy[];
  readonly cause: string;
  /** For `unconfirmed`: the parameter whose secret the probe has lacked, and why. */
  readonly lack?: string | undefined;
}

const HOLDER_ENTRIES = {
  copies: "action-held/copy",
  deleted: "action-held/deleted",
  renamed: "action-held/renamed",
  disk: "action-held/disk",
  provider: "action-held/provider",
} as const;

/** Critical if the resource does not serve in the role that it should, or is not recovered. */
export function holdFinding(held: HeldAction, state: ClusterState): Finding {
  const { rule, task, resource, node, holders, lack } = held;
  const instances = instancesOf(state, resource);
  const head = { resource, node, cause: held.cause.replace(/^the /, "The ") };
  const others = instances.filter(({ runningOn }) => !runningOn.includes(node));
  const servesElsewhere = others.some((one) => !one.failed && one.runningOn.length > 0);
  if (rule === "migration") return finding("action-held/migration", head);
  if (rule === "possible") {
    const found = finding("resource-unconfirmed/beside", { resource, node, cause: held.cause });
    return servesElsewhere ? found : { ...found, severity: "critical" };
  }
  if (rule === "unconfirmed") {
    const found =
      lack === undefined
        ? finding("resource-unconfirmed", { resource, node })
        : finding("resource-unconfirmed/secret", { resource, node, cause: lack });
    const isLeftAlone = instances.length > 0 && instances.every(({ managed }) => !managed);
    return isLeftAlone ? { ...found, severity: "warning" } : found;
  }
  // Of a clone's holders, the ones that visibly run are not in doubt
  const holder = holders.find((one) => activeCopy(state, one) === undefined) ?? holders[0];
  const found =
    rule !== "users" && holder !== undefined
      ? finding(HOLDER_ENTRIES[rule], { ...head, id: holder.resource, peer: holder.node })
      : userFinding(head, holders, state);
  const serves = instances.some(
    ({ failed, runningOn, role }) =>
      !failed && runningOn.length > 0 && (task !== "promote" || role === "Promoted"),
  );
  const isOutage =
    task === "stop" || task === "demote" ? activeCopy(state, held)?.failed === true : !serves;
  return isOutage ? { ...found, severity: "critical" } : found;
}

export function isHold({ kind }: Pick<Finding, "kind">): boolean {
  return kind === "action-held" || kind === "resource-unconfirmed";
}

/** True if the hold follows from the CIB alone: a user that the cluster may not stop causes it. */
export function isHeldByUser({ kind, reason }: Finding): boolean {
  return kind === "action-held" && ["unmanaged", "maintenance", "blocked"].includes(reason);
}

function userFinding(
  head: Copy & { readonly cause: string },
  users: readonly Copy[],
  state: ClusterState,
): Finding {
  const user = users
    .flatMap((one) => activeCopy(state, one) ?? [])
    .find(({ managed, blocked }) => blocked || !managed);
  if (user === undefined) return finding("action-held/other", head);
  const values = { ...head, id: user.configId };
  if (user.blocked) return finding("action-held/blocked", values);
  return finding(user.maintenance ? "action-held/maintenance" : "action-held/unmanaged", values);
}

function activeCopy(state: ClusterState, { resource, node }: Copy): ResourceState | undefined {
  return instancesOf(state, resource).find(({ runningOn }) => runningOn.includes(node));
}

function instancesOf({ resources }: ClusterState, name: ResourceId): readonly ResourceState[] {
  return resources.filter(({ id, configId }) => id === name || configId === name);
}
