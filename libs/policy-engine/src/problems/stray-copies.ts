/** Says which resources a node's patrol may probe, and what a copy that it finds means. */
import { isTrue, makeElement, withSection } from "@quorate/cib";
import type { NodeName, ResourceId, Steps, WallMs } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { type Finding, finding } from "@quorate/health";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type Holder,
  type Replica,
  configuredId,
  copyAt,
  holdersOf,
  lastCallOf,
  lastKnownCib,
  nodeAttribute,
  resourceHistory,
} from "@quorate/replica";
import { readStateInSteps } from "@quorate/scheduler";
import { probesForInSteps } from "../resource-state/looks.ts";

const PROMOTED_CODES: readonly number[] = [OCF_EXIT.promoted, OCF_EXIT.promotedFailed];

/** Returns the probes of the managed resources. It reads the configuration, but not the status. */
export function* patrolProbesInSteps(
  { cib }: Pick<Replica, "cib">,
  node: NodeName,
  wallMs: WallMs,
): Steps<ReadonlyMap<ResourceId, Operation>> {
  const probes = yield* probesForInSteps({ cib }, node, wallMs);
  const root = withSection(cib.root, makeElement("status"));
  const { resources } = yield* readStateInSteps({ ...cib, root }, wallMs);
  const unmanaged = new Set(resources.flatMap((one) => (one.managed ? [] : one.configId)));
  const managed = probes.filter(({ resource }) => !unmanaged.has(configuredId(resource)));
  return new Map(managed.map((probe) => [probe.resource, probe]));
}

/**
 * - `absent`: the cluster believes that the node has no copy.
 * - `changing`: the same, but the resource is starting, migrating or being promoted elsewhere.
 * - `exempt`: the cluster knows of a copy there, or is about to check; or a maintenance applies.
 */
export function patrolStatus(
  replica: Replica,
  node: NodeName,
  resource: ResourceId,
): "absent" | "changing" | "exempt" {
  const holders = memberHolders(replica, resource);
  const nodes = [node, ...holders.map((holder) => holder.node)];
  if (holders.some((holder) => holder.node === node)) return "exempt";
  if (nodes.some((name) => isTrue(nodeAttribute(replica.cib, name, "maintenance"))))
    return "exempt";
  const { state } = copyAt({ ...replica, cib: lastKnownCib(replica) }, { resource, node });
  if (state !== "absent") return "exempt";
  return holders.some(({ grant }) => grant !== undefined) ? "changing" : "absent";
}

/** Identifies the cluster's last call of the resource on the node. A cleanup's probe changes it. */
export function lastCallId({ cib }: Replica, node: NodeName, resource: ResourceId): string {
  const history = resourceHistory(cib, node, resource);
  return (history && lastCallOf(history))?.attributes["call-id"] ?? "";
}

/** Returns the condition for a copy that the probe has found with this exit code. */
export function strayCopyFinding(
  replica: Replica,
  node: NodeName,
  { resource, meta }: Operation,
  rc: number,
): Finding {
  const holders = memberHolders(replica, resource);
  const primaries = holders.filter(({ role }) => role === "promoted");
  const isAnonymous = meta["clone_max"] !== undefined && resource === configuredId(resource);
  const subject = { node, resource, id: configuredId(resource) };
  const exceeds = (others: readonly Holder[], limit: string | undefined): boolean =>
    others.length > 0 && others.length >= (isAnonymous ? Number(limit) : 1);
  const namesOf = (others: readonly Holder[]): string =>
    [...new Set(others.map((holder) => holder.node))].toSorted().join(", ");
  if (PROMOTED_CODES.includes(rc) && exceeds(primaries, meta["promoted_max"]))
    return finding("stray-copy/primary", { ...subject, peer: namesOf(primaries) });
  if (exceeds(holders, meta["clone_max"]))
    return finding("stray-copy/second", { ...subject, peer: namesOf(holders) });
  return finding("stray-copy/stopped", subject);
}

function memberHolders({ ledger, nodes }: Replica, resource: ResourceId): readonly Holder[] {
  return holdersOf(ledger, resource).filter(
    (holder) => holder.resource === resource && nodes.get(holder.node)?.condition === "member",
  );
}
