/**
 * Remembers the last definition of a deleted primitive for as long as it has a holder, so that it
 * stops under that definition. The definitions contain secrets, and no client may read them.
 * Below `INTERLOCK_LEVEL` each process keeps its own, as it does the ledger.
 * Source: docs/internals/deleted-resources.md.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  configurationOf,
  effectiveMeta,
  pathTo,
  withAttributes,
  withChildren,
} from "@quorate/cib";
import { INTERLOCK_LEVEL, type ResourceId } from "@quorate/core";
import type { Command } from "./command.ts";
import { holdersOf } from "./holder-ledger.ts";
import { definitionCopier } from "./last-definition.ts";
import { type OrderLink, orderLinks } from "./order-links.ts";
import type { DeletedPrimitive, PendingDeletion } from "./pending-deletion.ts";
import type { Replica } from "./replica.ts";
import { type ResourceIndex, configuredId, resourceIndex } from "./resource-index.ts";
import { presumeStarts } from "./seed-ledger.ts";
import { changeNodeState, historyOf, nodeState, withHistory } from "./status-section.ts";
import { outlookOf } from "./stop-outlook.ts";
import { treeOf } from "./tree-patch.ts";
import { asUnverified, lastOperationOf, mayBeActive } from "./unverified-history.ts";

/** Call when the configuration has changed from that of `before`. */
export function rememberDeletion(replica: Replica, before: Cib, isNoStop: boolean): void {
  const { holders } = replica.ledger;
  const old = resourceIndex({ cib: before, index: replica.index });
  const now = resourceIndex(replica);
  if (old.source === now.source) return;
  const created = primitivesOnlyIn(now, old);
  const deleted = primitivesOnlyIn(old, now);
  if (replica.featureLevel >= INTERLOCK_LEVEL)
    presumeStarts(
      replica,
      deleted.filter((id) => attribute(old.elementOf.get(id)!, "class") !== "stonith"),
    );
  changeActiveHistories(
    replica,
    deleted.filter((id) => !holders.has(id)),
    withStopAccepted,
  );
  const earlier = replica.deletions.map((one) => ({
    ...one,
    primitives: one.primitives.filter(({ id }) => !isPrimitive(now, id)),
    successors: [...one.successors.filter((id) => isPrimitive(now, id)), ...created],
    ...(one.served && { served: one.served.filter(({ id }) => isPrimitive(now, id)) }),
  }));
  const primitives = lastDefinitions(
    deleted.filter((id) => holders.has(id)),
    before,
    old,
  );
  const links = primitives.length === 0 ? [] : linksOf(new Set(deleted), before, replica);
  const sparesUsers = isNoStop || mayBeNoStop(replica, primitives);
  const latest = { index: replica.applied, primitives, links, successors: created, sparesUsers };
  const complete = replica.deletions.reduce((one, older) => withReturned(one, older, now), latest);
  replica.deletions = [...earlier, complete].filter((one) => one.primitives.length > 0);
}

/** Below `INTERLOCK_LEVEL`, `--no-stop` may come unmarked. Without it, `delete` stops first. */
function mayBeNoStop(replica: Replica, primitives: readonly DeletedPrimitive[]): boolean {
  const stopsNow = (one: DeletedPrimitive): boolean =>
    holdersOf(replica.ledger, one.id).some(
      (holder) => outlookOf(replica, one, holder) === "stopping",
    );
  return replica.featureLevel < INTERLOCK_LEVEL && primitives.some(stopsNow);
}

/** Follows the ledger. Call after every command. */
export function updateDeletions(replica: Replica, command?: Command): void {
  if (replica.deletions.length === 0) return;
  pruneDeletions(replica);
  const changed =
    command?.kind === "results"
      ? new Set(command.results.map(({ operation }) => configuredId(operation.resource)))
      : null;
  const updated = replica.deletions.map((one) =>
    withServed(withLastAlternativesBound(one, replica), replica, (id) => changed?.has(id) ?? true),
  );
  if (updated.some((one, at) => one !== replica.deletions[at])) replica.deletions = updated;
}

function withServed(
  deletion: PendingDeletion,
  { ledger }: Replica,
  mayHaveBegun: (id: ResourceId) => boolean,
): PendingDeletion {
  const { successors, served = [] } = deletion;
  const active = successors
    .filter(mayHaveBegun)
    .flatMap((id) =>
      (ledger.holders.get(id) ?? [])
        .filter(({ grant }) => grant === undefined)
        .map(({ node }) => ({ id, node })),
    );
  if (active.length === 0) return deletion;
  const all = new Map([...served, ...active].map((one) => [`${one.id} ${one.node}`, one]));
  return all.size === served.length ? deletion : { ...deletion, served: [...all.values()] };
}

/** Forgets the deleted primitives whose last holder has ended. */
function pruneDeletions(replica: Replica): void {
  const isHeld = ({ id }: DeletedPrimitive): boolean => replica.ledger.holders.has(id);
  const changed = replica.deletions.filter(({ primitives }) => !primitives.every(isHeld));
  if (changed.length === 0) return;
  const ended = changed.flatMap(({ primitives }) => primitives.filter((one) => !isHeld(one)));
  changeActiveHistories(
    replica,
    ended.map(({ id }) => id),
    withStopAccepted,
  );
  // A successor is active already if the deleted resource was left running for a time, for example
  // in maintenance. If it is a new name, the stop of the old name has just ended it
  const successors = changed.flatMap((one) => one.successors);
  changeActiveHistories(
    replica,
    successors.filter((id) => replica.ledger.holders.has(id)),
    asUnverified,
  );
  replica.deletions = replica.deletions
    .map((one) => ({ ...one, primitives: one.primitives.filter(isHeld) }))
    .filter(({ primitives }) => primitives.length > 0);
}

/**
 * A change may bring back primitives that still run, and delete their neighbours. Neither its old
 * nor its new configuration has both, so only the older deletion knows their order.
 */
function withReturned(
  latest: PendingDeletion,
  older: PendingDeletion,
  now: ResourceIndex,
): PendingDeletion {
  const returned = older.primitives.filter(({ id }) => isPrimitive(now, id));
  if (returned.length === 0) return latest;
  const links = new Map([...latest.links, ...older.links].map((one) => [JSON.stringify(one), one]));
  const primitives = latest.primitives.map((one) => {
    const known = returned.find(({ clone }) => clone?.members.includes(one.id))?.clone?.members;
    if (one.clone === undefined || known === undefined) return one;
    const [before, after] = [
      known.slice(0, known.indexOf(one.id)),
      known.slice(known.indexOf(one.id)),
    ];
    const { members } = one.clone;
    const all = new Set([...before.filter((id) => !members.includes(id)), ...members, ...after]);
    return { ...one, clone: { ...one.clone, members: [...all] } };
  });
  return { ...latest, primitives, links: [...links.values()] };
}

function changeActiveHistories(
  replica: Replica,
  primitives: readonly ResourceId[],
  change: (history: XmlElement) => XmlElement,
): void {
  if (primitives.length === 0 || replica.featureLevel < INTERLOCK_LEVEL) return;
  const ids = new Set(primitives);
  const isChanged = (history: XmlElement): boolean =>
    ids.has(configuredId(attribute(history, "id") ?? "")) && mayBeActive(history);
  for (const node of replica.nodes.keys()) {
    const state = nodeState(replica.cib, node);
    if (state === null || !historyOf(state).some(isChanged)) continue;
    const histories = historyOf(state).map((one) => (isChanged(one) ? change(one) : one));
    replica.cib = changeNodeState(replica.cib, node, () => withHistory(state, histories));
  }
}

/**
 * A failed stop without a holder had `on-fail=ignore`. Without the definition, the scheduler would
 * fence the node for it.
 */
function withStopAccepted(history: XmlElement): XmlElement {
  const last = lastOperationOf(history);
  if (last === undefined || attribute(last, "operation") !== "stop") return history;
  return withChildren(history, [withAttributes(last, { "rc-code": "0", "op-status": "0" })]);
}

function lastDefinitions(
  ids: readonly ResourceId[],
  before: Cib,
  { source, topOf, primitivesOf }: ResourceIndex,
): readonly DeletedPrimitive[] {
  const copy = definitionCopier(configurationOf(before.root));
  return ids.flatMap((id) => {
    const [primitive, ...ancestors] = pathTo(source, id)!.toReversed();
    const top = ancestors.at(-1);
    if (top?.name === "bundle") return [];
    const definition = treeOf(copy(primitive!, ancestors));
    if (top === undefined || top.name === "group") return [{ id, definition }];
    const clone = { definition: treeOf(copy(top, [])), members: primitivesOf.get(topOf.get(id)!)! };
    return [{ id, definition, clone }];
  });
}

function linksOf(
  deleted: ReadonlySet<ResourceId>,
  before: Cib,
  { ledger }: Replica,
): readonly OrderLink[] {
  const index = resourceIndex({ cib: before, index: null });
  const tops = new Set([...deleted].map((id) => index.topOf.get(id)));
  const isInDeletedTop = (id: ResourceId): boolean => tops.has(index.topOf.get(id));
  const isAffected = ({ kind, providers, users }: OrderLink): boolean =>
    [...providers.ids, ...users.ids].some((id) =>
      kind === "group" ? isInDeletedTop(id) : deleted.has(id),
    );
  return orderLinks(before)
    .filter(isAffected)
    .map((link) =>
      link.kind === "any" &&
      servingAlternatives(link, { cib: before, index, ledger }).every(isInDeletedTop)
        ? { ...link, kind: "mandatory" }
        : link,
    );
}

/** A link of `require-all=false` becomes mandatory once no remaining alternative serves. */
function withLastAlternativesBound(deletion: PendingDeletion, replica: Replica): PendingDeletion {
  const isLast = (link: OrderLink): boolean =>
    link.kind === "any" && servingAlternatives(link, replica).length === 0;
  if (!deletion.links.some(isLast)) return deletion;
  const links = deletion.links.map((link): OrderLink =>
    isLast(link) ? { ...link, kind: "mandatory" } : link,
  );
  return { ...deletion, links };
}

/** Returns the providers that are configured, enabled and active. Its last member stands for a group. */
function servingAlternatives(
  { providers: { ids } }: OrderLink,
  state: Pick<Replica, "cib" | "index" | "ledger">,
): readonly ResourceId[] {
  const { topOf, primitivesOf } = resourceIndex(state);
  const isDisabled = (id: ResourceId): boolean =>
    effectiveMeta(state.cib, id, "target-role")?.toLowerCase() === "stopped";
  return ids.filter(
    (id, at) =>
      topOf.has(id) &&
      !(primitivesOf.get(topOf.get(id)!) ?? []).some(isDisabled) &&
      topOf.get(ids[at + 1] ?? "") !== topOf.get(id) &&
      (state.ledger.holders.get(id) ?? []).some(({ grant }) => grant === undefined),
  );
}

function primitivesOnlyIn(index: ResourceIndex, other: ResourceIndex): readonly ResourceId[] {
  return [...index.elementOf.keys()].filter(
    (id) => isPrimitive(index, id) && !isPrimitive(other, id),
  );
}

function isPrimitive({ elementOf }: ResourceIndex, id: ResourceId): boolean {
  return elementOf.get(id)?.name === "primitive";
}
