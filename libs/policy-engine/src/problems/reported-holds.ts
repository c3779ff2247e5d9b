/** Turns the interlock's refusals into findings, for the DC's alarms and for predictions. */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type Finding,
  type HeldAction,
  type ProgressQuery,
  distinct,
  holdFinding,
  isHeldByUser,
  isHold,
  isNamed,
} from "@quorate/health";
import { type Refusal, refusalText } from "@quorate/interlock";
import { type Replica, configuredId, lackOfProbe, resourceIndex } from "@quorate/replica";
import type { ClusterState } from "@quorate/scheduler";
import { plannedState } from "../planning/plan-transition.ts";
import { schedulerInput } from "../snapshot/scheduler-input.ts";
import { announcedBy } from "./store-problems-in-attributes.ts";

interface Plan {
  readonly refusals: readonly (Refusal & Pick<HeldAction, "lack">)[];
  readonly state: ClusterState;
}

export interface RefusalSource {
  readonly replica: Replica;
  readonly refusals?: readonly Refusal[];
  readonly suspects?: readonly { readonly node: NodeName }[];
}

const OUTAGES: ReadonlySet<string> = new Set([
  "resource-stopped",
  "resource-unpromoted",
  "resource-failed",
]);
/** A hold may last for days, and the DC judges it every second. */
const states = new WeakMap<Cib, ClusterState>();

/** Returns one finding for each resource and node with a refused action. */
export function plannedHolds({ refusals, state }: Plan): readonly Finding[] {
  const stops = new Map(
    refusals.filter(({ rule }) => rule === "users").map((stop) => [keyOf(stop), stop]),
  );
  const findings = refusals.map((refusal) => {
    // A user may itself be held, and the remedy concerns the last one of that chain
    const chain = new Set(refusal.holders);
    for (const user of refusal.rule === "users" ? chain : [])
      for (const next of stops.get(keyOf(user))?.holders ?? []) chain.add(next);
    return holdFinding({ ...refusal, holders: [...chain], cause: refusalText(refusal) }, state);
  });
  return distinct(findings);
}

/** Adds the holds that only the DC can find, and that it has recorded in the CIB. */
export function knownHolds(cib: Cib, plan: Plan): readonly Finding[] {
  const recorded = announcedBy(cib, attribute(cib.root, "dc-uuid") ?? "").filter(
    (found) => isHold(found) && found.isMasked !== true && stillApplies(found, plan.state),
  );
  return distinct([...plannedHolds(plan), ...recorded]);
}

/**
 * On the DC, returns the holds that need an administrator. The others wait for an operation, or
 * for a node or a holder that has an alarm of its own.
 */
export function lastingHolds(
  { replica, refusals: all = [], suspects = [] }: RefusalSource,
  progress: ProgressQuery,
  wallMs: number,
): readonly Finding[] {
  if (all.length === 0) return [];
  const silent = new Set([progress().paused, ...suspects.map(({ node }) => node)]);
  const unconfirmed = all.filter(({ rule }) => rule === "unconfirmed");
  const isAwaited = ({ resource, node }: Refusal["holders"][number]): boolean =>
    silent.has(node) ||
    ["pending", "lost", "fencing"].includes(replica.nodes.get(node)?.condition ?? "") ||
    unconfirmed.some((refusal) => refusal.resource === resource && refusal.node === node) ||
    progress((id) => id === configuredId(resource)).state === "working";
  const refusals = all.filter(
    (refusal) => refusal.rule === "unconfirmed" || !refusal.holders.some(isAwaited),
  );
  if (refusals.length === 0) return [];
  if (!states.has(replica.cib))
    states.set(replica.cib, plannedState(schedulerInput(replica), wallMs));
  const explained = refusals.map((one) => ({ ...one, lack: lackOfProbe(replica, one) }));
  const holds = plannedHolds({ refusals: explained, state: states.get(replica.cib)! });
  // One user may hold a whole stack of resources, which needs only one warning
  const isFirst = (hold: Finding): boolean =>
    holds.find(({ node, command }) => node === hold.node && command === hold.command) === hold;
  return holds.filter((hold) => hold.severity === "critical" || isFirst(hold));
}

/** Adds the holds to the services' findings. A critical one replaces the outage that it causes. */
export function withHolds(
  services: readonly Finding[],
  holds: readonly Finding[],
  replica: Replica,
): readonly Finding[] {
  if (holds.length === 0) return services;
  const { topOf } = resourceIndex(replica);
  const critical = holds.filter(({ severity }) => severity === "critical");
  const held = new Set(critical.map(({ resource }) => topOf.get(configuredId(resource!))));
  const isCaused = ({ kind, resource }: Finding): boolean =>
    OUTAGES.has(kind) && held.has(resource!);
  return [...holds, ...services.filter((service) => !isCaused(service))];
}

function keyOf({ resource, node }: Pick<Refusal, "resource" | "node">): string {
  return `${resource} ${node}`;
}

/** A record outlasts its cause for some seconds. */
function stillApplies(hold: Finding, { resources, failedOperations }: ClusterState): boolean {
  const copy = resources.find(
    (other) => isNamed(other, hold.resource!) && other.runningOn.includes(hold.node!),
  );
  // The plan shows these, except for a deleted resource, whose orders a client's CIB lacks
  if (isHeldByUser(hold)) return copy?.orphan === true;
  if (hold.reason === "migration")
    return failedOperations.some(
      (failure) => failure.resource === copy?.id && failure.node === hold.node,
    );
  return hold.kind !== "resource-unconfirmed" || copy !== undefined;
}
