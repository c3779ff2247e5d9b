/**
 * Remembers the orders that a change has removed between active resources, until the cluster has
 * settled after that change. Source: docs/internals/deleted-resources.md.
 */
import type { Cib } from "@quorate/cib";
import type { LogIndex, NodeName, ResourceId } from "@quorate/core";
import type { Command } from "./command.ts";
import type { Holder } from "./holder-ledger.ts";
import type { PendingDeletion } from "./pending-deletion.ts";
import { type ChangedState, type UntiedOrder, untiedOrders } from "./untied-orders.ts";

export interface FormerOrder extends UntiedOrder {
  /** The log entry of the change. */
  readonly index: LogIndex;
  /** The provider's copies at that time that have not ended since. Never empty. */
  readonly copies: readonly { readonly node: NodeName; readonly grant?: string }[];
}

/** The part of a replica that this file needs. */
interface State extends ChangedState {
  readonly applied: LogIndex;
  readonly deletions: readonly PendingDeletion[];
  readonly notes: ChangedState["notes"] & { formerOrders: readonly FormerOrder[] };
}

/** Call when the configuration has changed from that of `before`, after `rememberDeletion`. */
export function rememberUntying(replica: State, before: Cib, isNoStop: boolean): void {
  const { notes, ledger, applied: index } = replica;
  const spared = new Set(
    replica.deletions
      .filter((one) => one.index === index && one.sparesUsers)
      .flatMap(({ primitives }) => primitives.map(({ id }) => id)),
  );
  const untied = untiedOrders(before, replica);
  if (untied.length === 0 && !notes.formerOrders.some(({ provider }) => spared.has(provider)))
    return;
  const earlier = notes.formerOrders.map((one) =>
    spared.has(one.provider) ? { ...one, isBinding: false } : one,
  );
  const latest = withoutReversals(untied, earlier).map((order): FormerOrder => {
    const copies = (ledger.holders.get(order.provider) ?? [])
      .filter((holder) => hasRole(holder, order))
      .map(({ node, grant }) => (grant === undefined ? { node } : { node, grant }));
    return { ...order, isBinding: order.isBinding && !isNoStop, index, copies };
  });
  notes.formerOrders = [...earlier, ...latest.filter(({ copies }) => copies.length > 0)];
}

/**
 * Call after every command. An order outlasts its user's stop: after a new decision, the user must
 * not return before the provider's stop has ended.
 */
export function formerOrdersAfter(
  { notes: { formerOrders }, ledger }: State,
  command: Command,
  _before: Cib,
): readonly FormerOrder[] {
  if (formerOrders.length === 0) return formerOrders;
  const settled = command.kind === "transitionEnded" ? command.settled : undefined;
  const waiting = new Set(settled?.except);
  const remaining = formerOrders.flatMap((order) => {
    if (order.index <= (settled?.index ?? 0) && !waiting.has(order.provider)) return [];
    const holders = (ledger.holders.get(order.provider) ?? []).filter((one) => hasRole(one, order));
    // A later grant on the same node belongs to a restart
    const copies = order.copies.filter(({ node, grant }) =>
      holders.some((one) => one.node === node && (one.grant ?? grant) === grant),
    );
    if (copies.length === order.copies.length) return order;
    return copies.length === 0 ? [] : { ...order, copies };
  });
  return formerOrders.every((one, at) => one === remaining[at]) ? formerOrders : remaining;
}

/** The resources were started in the earlier order, so that one wins. */
function withoutReversals(
  orders: readonly UntiedOrder[],
  earlier: readonly FormerOrder[],
): readonly UntiedOrder[] {
  if (earlier.length === 0) return orders;
  const usersOf = new Map<ResourceId, readonly ResourceId[]>();
  const accept = ({ provider, users }: UntiedOrder): void =>
    void usersOf.set(provider, [...(usersOf.get(provider) ?? []), ...users]);
  const leadsTo = (from: ResourceId, to: ResourceId): boolean => {
    const reached = new Set([from]);
    // The loop also visits the ids that it adds
    for (const id of reached) for (const user of usersOf.get(id) ?? []) reached.add(user);
    return reached.has(to);
  };
  earlier.forEach(accept);
  return orders.flatMap((order) => {
    const kept = { ...order, users: order.users.filter((id) => !leadsTo(id, order.provider)) };
    accept(kept);
    return kept.users.length === 0 ? [] : kept;
  });
}

function hasRole(holder: Holder, { role }: UntiedOrder): boolean {
  return role === "started" || holder.role === "promoted";
}
