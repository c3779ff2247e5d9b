/**
 * Lists the copies that the operation history does not describe well enough for the planner, and
 * says how the scheduler must count them. Source: docs/internals/interlock.md.
 */
import { configurationOf } from "@quorate/cib";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { type Role, limitOf } from "@quorate/interlock";
import {
  COPY_RULES,
  type Copy,
  type CopySource,
  configuredId,
  copyAt,
  holdersOf,
  isActiveOn,
  isLost,
  isUnconfirmed,
  mayBeActive,
  notedPlaces,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";
import { type ListedCopy, type Place, placeKey, placesOf } from "./facts.ts";

/**
 * `disputed` has the holders that the DC probes because they keep an action from being sent, and
 * `found` the places that it probes because of a look.
 */
export function listedCopies(
  source: CopySource,
  disputed: readonly Place[],
  found: readonly Place[] = [],
): ListedCopy[] {
  const due = [...disputed, ...found];
  const places = new Map([...notedPlaces(source), ...due].map((at) => [placeKey(at), at]));
  const [disputes, findings] = [placesOf(due), placesOf(found)];
  return [...places.values()].flatMap((place) => {
    const copy = copyAt(source, place);
    return listed(source, findings.has(place) ? asOutdated(copy) : copy, disputes.has(place)) ?? [];
  });
}

function asOutdated(copy: Copy): Copy {
  const isCertain = copy.state === "absent" || copy.state === "active";
  return { ...copy, isOutdated: true, ...(isCertain && { state: "unverified" }) };
}

function listed(source: CopySource, copy: Copy, isDisputed: boolean): ListedCopy | null {
  const condition = source.nodes.get(copy.node)?.condition;
  // The scheduler would block the resource, and so never ask for it on another node
  const isDeferred =
    copy.state === "deferred" && condition === "member" && isConfigured(source, copy);
  if (isDeferred || isOutweighed(source, copy)) {
    const { resolvedBy } = COPY_RULES[copy.state];
    const needs = copy.isOutdated && resolvedBy !== "fencing" ? "probe" : resolvedBy!;
    if (condition === "member") return { ...copy, assumed: "stopped", needs };
    if (condition === "left") return { ...copy, assumed: "stopped", needs: "administrator" };
    if (isLost(source, copy.node) && isFencingEnabled(source.cib.root))
      return { ...copy, assumed: "stopped" };
  }
  if (isDisputed || isUnconfirmed(copy)) {
    const history = resourceHistory(source.cib, copy.node, copy.resource);
    // Without a history the scheduler probes first, but nothing waits for an unconfirmed holder
    const seemsStopped = history === null ? isUnconfirmed(copy) : !mayBeActive(history);
    return { ...copy, needs: "probe", ...(seemsStopped && { assumed: "active" }) };
  }
  if (copy.isOutdated || copy.state === "provided") return { ...copy, needs: "probe" };
  const isCorrectable = condition === "member" && copy.doubt?.correctable !== undefined;
  return isCorrectable || copy.crashedAs !== undefined ? copy : null;
}

/**
 * True if better-known copies on other members leave no room for this one. The scheduler would
 * count both, and stop both. One is enough against an unexpected instance of a clone, whose
 * recovery would restart the clone's dependents.
 */
function isOutweighed(source: CopySource, copy: Copy): boolean {
  const { cib, ledger, nodes } = source;
  const { resource, node, state, doubt } = copy;
  if (COPY_RULES[state].counts !== "unless outweighed") return false;
  if (!isUnconfirmed(copy) && resourceHistory(cib, node, resource) === null) return false;
  const primitive = configuredId(resource);
  // All copies of a deleted resource must stop, so none needs protection from an unconfirmed one
  if (doubt === undefined && !isConfigured(source, copy)) return false;
  const holders = holdersOf(ledger, resource).filter(
    (holder) => holder.resource === resource && holder.callId !== undefined,
  );
  const rivals = holders.filter(
    (holder) =>
      nodes.get(holder.node)?.condition === "member" &&
      isActiveOn(cib, resource, holder.node) &&
      certaintyOf(copyAt(source, holder)) > certaintyOf(copy),
  );
  if (rivals.length === 0) return false;
  if (doubt?.isUnexpected === true || primitive !== resource) return true;
  const limit = (role: Role): number => limitOf(configurationOf(cib.root), primitive, role).total;
  const wasPromoted = holders.some((holder) => holder.node === node && holder.role === "promoted");
  const primaries = rivals.filter(({ role }) => role === "promoted").length;
  return (
    rivals.length >= limit("started") ||
    (wasPromoted && primaries > 0 && primaries >= limit("promoted"))
  );
}

function isConfigured({ cib }: CopySource, { resource }: Place): boolean {
  return resourceIndex({ cib, index: null }).topOf.has(configuredId(resource));
}

/** A holder that cannot be probed has at least been seen to run. */
function certaintyOf(copy: Copy): number {
  if (copy.doubt !== undefined) return 0;
  return isUnconfirmed(copy) ? 1 : 2;
}
