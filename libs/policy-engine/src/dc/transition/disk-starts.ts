/**
 * Gives each start of a file system the disk that it may mount, and holds it back while another
 * resource has that disk. The interlock would refuse such a start anyway, but could neither choose
 * between two starts nor let optional followers pass. Source: docs/internals/disks.md.
 */
import type { XmlElement } from "@quorate/cib";
import { DISK_META, NO_DISK, isProbe } from "@quorate/executor";
import type { PossibleMount, Refusal } from "@quorate/interlock";
import { usesDisk, uuidOf } from "@quorate/ocf";
import { type Replica, lastDisk } from "@quorate/replica";
import { type ActionId, type Graph, withPredecessors } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import { minimumFor } from "../../resource-state/disk-terms.ts";
import { diskRuleOf, mountsOf } from "../../resource-state/held-mounts.ts";
import type { DiskRequest, DiskRequests } from "./disk-requests.ts";
import type { Grants } from "./grants.ts";
import { type RecordContext, candidateFor } from "./recorded-disks.ts";
import { placeKey } from "../../snapshot/facts.ts";
import { type HeldPlan, holdBack } from "../../planning/graph/hold-back.ts";
import { withoutOptionalWaits } from "../../planning/graph/optional-orders.ts";

export interface DiskContext extends RecordContext {
  readonly configuration: XmlElement;
  readonly grants: Grants;
  readonly diskRequests: DiskRequests;
}

/** The disk that the DC expects an operation's `device` to lead to. */
interface Expectation {
  readonly action: OperationAction;
  readonly disk: string | undefined;
  /** Set if the agent has just read the disk. Otherwise `disk` is the last one that was mounted. */
  readonly request: DiskRequest | undefined;
  /** True if the resource has mounted this disk from this `device` before. */
  readonly isOwner: boolean;
  /** True if the resource has last had this UUID, whatever its `device` and its report were. */
  readonly hasSameUuid: boolean;
}

export function withDiskGrants(
  { graph, heldProbes }: { readonly graph: Graph; readonly heldProbes: readonly OperationAction[] },
  context: DiskContext,
): HeldPlan & { readonly refusals: readonly Refusal[] } {
  const { replica, configuration, diskRequests } = context;
  const operations = graph.actions.filter(isOperation).filter(({ agent }) => usesDisk(agent));
  const starts = operations.filter(({ task }) => task === "start");
  if (starts.length === 0) {
    diskRequests.onPlan([], []);
    return { graph, held: new Set(), refusals: [] };
  }

  const rule = diskRuleOf(replica, configuration);
  const unprobed = unprobedMounts([...operations, ...heldProbes], context);
  const taken = [...lastingMounts(graph, context), ...unprobed];
  const actions = [...graph.actions];
  const held = new Set<ActionId>();
  const refusals: Refusal[] = [];
  const expectations = starts.map((start) => expectationOf(start, context));
  for (const { action, disk: expected, request } of byPrecedence(expectations, graph, replica)) {
    const { id, resource, node, meta } = action;
    const candidate = candidateFor(action, { expected, isRead: request !== undefined }, context);
    if (candidate === "pending") {
      held.add(id);
      continue;
    }
    const { disk, requirement } = candidate;
    const refusal = disk === undefined ? null : rule.check({ resource, node, disk }, taken);
    const isGranted = disk !== undefined && refusal === null && request?.isUnstable !== true;
    // Without a disk, the start only reads which one it needs
    const grant = isGranted
      ? { [DISK_META]: disk, ...minimumFor(replica, action, disk) }
      : { [DISK_META]: NO_DISK };
    actions[id] = { ...action, meta: { ...meta, ...grant, ...requirement } };
    if (isGranted) taken.push({ resource, node, disk, basis: "planned" });
    if (isGranted || request === undefined) continue;
    if (refusal !== null) refusals.push(refusal);
    if (!request.isDue) held.add(id);
  }
  diskRequests.onPlan(
    starts,
    starts.filter(({ id }) => held.has(id)),
  );
  const rivals = new Set(refusals.flatMap(({ holders }) => holders).map(placeKey));
  const hold = {
    reason: "another resource has its disk",
    actions: starts.filter(({ id }) => held.has(id)),
    goals: operations.filter((one) => one.task === "stop" && rivals.has(placeKey(one))),
  };
  const options = { resources: replica, followers: "overtake" } as const;
  return { ...holdBack({ ...graph, actions }, [hold], options), refusals };
}

function expectationOf(
  action: OperationAction,
  { replica, diskRequests }: DiskContext,
): Expectation {
  const device = action.parameters["device"] ?? "";
  const last = lastDisk(replica, action.resource, { node: action.node, device });
  const request = action.task === "start" ? diskRequests.of(action) : undefined;
  const disk = request?.disk ?? last?.disk;
  const isOwner = last?.device === device && last.disk === disk;
  const hasSameUuid = last !== undefined && uuidOf(last.disk) === uuidOf(disk ?? last.disk);
  return { action, disk, request, isOwner, hasSameUuid };
}

/** The interlock makes a start wait for the fencing of a holder's node, without a new decision. */
function lastingMounts({ actions }: Graph, { grants }: DiskContext): readonly PossibleMount[] {
  const fencings = actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  return mountsOf(grants.holders).filter(({ node }) => !fencings.some((one) => one.node === node));
}

/** A resource may have been mounted by hand on a node whose probe is still due. */
function unprobedMounts(
  operations: readonly OperationAction[],
  context: DiskContext,
): readonly PossibleMount[] {
  return operations.filter(isProbe).flatMap((probe) => {
    const { disk, isOwner } = expectationOf(probe, context);
    const { resource, node } = probe;
    return isOwner ? [{ resource, node, disk: disk!, basis: "unprobed" } as const] : [];
  });
}

/**
 * Of two starts with one disk, the first in this order gets it. The owner goes first, so that a
 * mistyped resource does not take the disk while the owner moves. A start that waits for one which
 * may lose its disk to another start goes after it, or the starts could wait for each other.
 */
function byPrecedence(
  expectations: readonly Expectation[],
  graph: Graph,
  replica: Replica,
): readonly Expectation[] {
  const uuids = expectations.flatMap(({ disk }) => (disk === undefined ? [] : uuidOf(disk)));
  const isContested = (uuid: string): boolean => uuids.indexOf(uuid) !== uuids.lastIndexOf(uuid);
  const contested = expectations.filter(
    ({ request }) => request !== undefined && isContested(uuidOf(request.disk)),
  );
  const ids = new Set(contested.map(({ action }) => action.id));
  const { actions } = ids.size === 0 ? graph : withoutOptionalWaits(graph, ids, replica);
  const awaitedCount = ({ action: { id } }: Expectation): number => {
    if (ids.size === 0) return 0;
    const earlier = withPredecessors(actions, [actions[id]!]);
    return [...ids].filter((other) => other !== id && earlier.has(other)).length;
  };
  const rankOf = ({ isOwner, hasSameUuid }: Expectation): number => {
    if (isOwner) return 0;
    return hasSameUuid ? 1 : 2;
  };
  return expectations
    .map((one) => ({ one, awaited: awaitedCount(one), rank: rankOf(one) }))
    .toSorted((a, b) => a.awaited - b.awaited || a.rank - b.rank)
    .map(({ one }) => one);
}
