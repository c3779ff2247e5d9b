/**
 * The holder ledger records where each resource may be active. The operation history has only
 * results, and a cleanup may erase them; the ledger also has the commands that may have been sent,
 * and only evidence or an administrator's word ends an entry. Source: docs/internals/interlock.md.
 *
 * Below `INTERLOCK_LEVEL` each process keeps its own ledger. No snapshot has it then, and no
 * command's outcome may depend on it.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Operation, grantedDisk } from "@quorate/executor";
import { configuredId } from "./resource-index.ts";

/** A resource that may be active in the current boot of a node. */
export interface Holder {
  /** An instance of a unique clone has its number. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly role: "started" | "promoted";
  /** The transition key of the operation that may be sent, and has no result yet. */
  readonly grant?: string;
  /** The node from which the resource migrates, until an operation on `node` shows the outcome. */
  readonly source?: NodeName;
  /** Set when `migrate_to` has ended: the last transition that may have missed the arrival. */
  readonly missedUntil?: number;
  /** The last one-off operation that showed this copy. An executor may repeat earlier results. */
  readonly callId?: number;
  /** The agent's reports of the file systems that it may have mounted, newest last. Never empty. */
  readonly disks?: readonly string[];
}

/** The permission to send one start, promotion or step of a migration. */
export type Grant = Pick<Holder, "resource" | "node" | "role" | "source" | "disks"> & {
  readonly grant: string;
};

export interface HolderLedger {
  /** By the id of the configured primitive. No list is empty. */
  readonly holders: Map<ResourceId, readonly Holder[]>;
  /** The nodes on which no operation can begin without a grant. Any other may hold anything. */
  readonly covered: Set<NodeName>;
}

const GRANTED_TASKS: ReadonlySet<string> = new Set([
  "start",
  "promote",
  "migrate_to",
  "migrate_from",
]);

export function emptyLedger(): HolderLedger {
  return { holders: new Map(), covered: new Set() };
}

/** A fence device holds nothing that a second copy could damage. */
export function needsGrant({
  task,
  agent,
}: {
  readonly task: string;
  readonly agent: Operation["agent"] | null;
}): boolean {
  return GRANTED_TASKS.has(task) && agent !== null && agent.class !== "stonith";
}

/** Returns the grant for an operation that `executor` runs. Call only if it `needsGrant`. */
export function grantFor(executor: NodeName, operation: Operation): Grant {
  const { resource, task, transitionKey: grant, meta } = operation;
  const target = task === "migrate_to" ? meta["migrate_target"] : undefined;
  if (target !== undefined)
    return { resource, node: target, role: "started", grant, source: executor };
  const role = task === "promote" ? "promoted" : "started";
  const disk = grantedDisk(operation);
  return { resource, node: executor, role, grant, ...(disk !== undefined && { disks: [disk] }) };
}

/** Returns the holders of the resource, and of the other instances of its clone. */
export function holdersOf({ holders }: HolderLedger, resource: ResourceId): readonly Holder[] {
  return holders.get(configuredId(resource)) ?? [];
}

export function allHolders({ holders }: HolderLedger): readonly Holder[] {
  return [...holders.values()].flat();
}

export function addHolder(ledger: HolderLedger, holder: Holder): void {
  const { resource } = holder;
  ledger.holders.set(configuredId(resource), [...holdersOf(ledger, resource), holder]);
}

export function removeHolders(ledger: HolderLedger, holders: readonly Holder[]): void {
  for (const holder of holders) {
    const id = configuredId(holder.resource);
    const others = holdersOf(ledger, id).filter((one) => one !== holder);
    if (others.length === 0) ledger.holders.delete(id);
    else ledger.holders.set(id, others);
  }
}

/** Records that a migration has ended on its source, so that the guest may be on the target. */
export function addArrival(
  ledger: HolderLedger,
  { resource, node, source }: Pick<Holder, "resource" | "node"> & { readonly source: NodeName },
  missedUntil: number,
): void {
  const earlier = holdersOf(ledger, resource).filter(
    (one) => isArrival(one) && one.resource === resource && one.node === node,
  );
  removeHolders(ledger, earlier);
  addHolder(ledger, { resource, node, role: "started", source, missedUntil });
}

export function isArrival({ missedUntil }: Holder): boolean {
  return missedUntil !== undefined;
}

/** True for a holder that a result on its own node has shown. */
export function isObserved({ callId }: Holder): boolean {
  return callId !== undefined;
}

/** True for the open grant of an operation that this node's executor runs. */
export function isGrantedTo(executor: NodeName, { grant, source, node }: Holder): boolean {
  return grant !== undefined && (source ?? node) === executor;
}
