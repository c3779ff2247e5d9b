/**
 * Remembers the copies for which the only evidence is a failure, the holders whose probes prove
 * nothing, and the definitions that have run. Source: docs/internals/interlock.md.
 */
import { type NodeName, type ResourceId, secretLackIn } from "@quorate/core";
import {
  type Blocking,
  type Operation,
  type OperationResult,
  conditionsOf,
  hasHolder,
  hasProbedWithoutSecret,
  isFailure,
  isProbe,
  isRecheck,
  isRejection,
} from "@quorate/executor";
import { OCF_EXIT, operationDigest } from "@quorate/ocf";
import { showsDefinition } from "./holder-definitions.ts";
import { evidenceOf } from "./holder-evidence.ts";
import { type Holder, holdersOf } from "./holder-ledger.ts";
import type { DoubtfulCopy, Place } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";

const PROVEN_PER_PRIMITIVE_MAX = 8;
/** The exit codes of a probe that the scheduler reads as "stopped", although they prove nothing. */
const INCONCLUSIVE: ReadonlySet<number> = new Set([
  OCF_EXIT.invalidParameter,
  OCF_EXIT.notInstalled,
]);

/**
 * The doubt that a blocked stop implies if none is noted: most failed starts leave none, and a
 * claim may lack the result that has caused the mark.
 */
const DOUBTS_BY_RULE: Partial<Record<Blocking, Doubt>> = {
  always: { isUnexpected: true, blocks: "always" },
  rejection: { isUnexpected: true, blocks: "rejection", followsStart: "rejected" },
  "rejected-start": { isUnexpected: true, blocks: null, followsStart: "rejected" },
  "failed-probe": { isUnexpected: true, blocks: null },
  "never-ran": { isUnexpected: true, blocks: null, followsStart: "failed" },
  "failed-retry": { isUnexpected: true, blocks: null, followsStart: "failed" },
  "fenced-before": { isUnexpected: true, blocks: null, followsStart: "failed" },
};

type Ledgered = Pick<Replica, "nodes" | "ledger">;

export function doubtfulCopy(
  { notes }: Pick<Replica, "notes">,
  { resource, node }: Place,
): DoubtfulCopy | undefined {
  return notes.doubtful.get(keyOf(resource, node));
}

export function isInconclusive(result: OperationResult): boolean {
  const { operation, rc } = result;
  return (isProbe(operation) && INCONCLUSIVE.has(rc)) || hasProbedWithoutSecret(result);
}

export function hasInconclusiveProbe(
  replica: Ledgered & Pick<Replica, "notes">,
  place: Place,
): boolean {
  const { inconclusive } = replica.notes;
  if (inconclusive.size === 0) return false;
  return inconclusive.has(keyOf(place.resource, place.node)) && isHeldByMember(replica, place);
}

/** Returns the parameter whose secret the holder's inconclusive probe has lacked, and why. */
export function lackOfProbe({ notes }: Pick<Replica, "notes">, place: Place): string | undefined {
  return notes.inconclusive.get(keyOf(place.resource, place.node))?.lack;
}

/** Ignores grants. A numbered instance also answers to the id of its primitive. */
export function holderAt({ ledger }: Ledgered, { resource, node }: Place): Holder | undefined {
  return holdersOf(ledger, resource)
    .filter((holder) => holder.node === node && holder.grant === undefined)
    .find((holder) => [holder.resource, configuredId(holder.resource)].includes(resource));
}

export function isHeldByMember(replica: Ledgered, place: Place): boolean {
  const isMember = replica.nodes.get(place.node)?.condition === "member";
  return isMember && holderAt(replica, place) !== undefined;
}

/**
 * Call for every result. The DC logs the inconclusive probe of a holder as cancelled. A probe that
 * fails without its secret may be the one that begins the holder.
 */
export function noteProbe({ notes }: Replica, node: NodeName, result: OperationResult): void {
  const { resource } = result.operation;
  if (!isProbe(result.operation)) return;
  const isCancelled = result.status === "cancelled";
  const lack = secretLackIn(result.exitReason);
  if (isCancelled ? isInconclusive(result) : hasProbedWithoutSecret(result))
    notes.inconclusive.set(keyOf(resource, node), { resource, node, ...(lack && { lack }) });
  else if (!isCancelled) notes.inconclusive.delete(keyOf(resource, node));
}

/** Call after every command, because a result too can end a holder. */
export function pruneInconclusive(replica: Replica): void {
  const { inconclusive } = replica.notes;
  for (const [key, place] of inconclusive)
    if (!isHeldByMember(replica, place)) inconclusive.delete(key);
}

/** Call for every result that was not cancelled, in the order of the calls. */
export function noteDoubt(replica: Replica, node: NodeName, result: OperationResult): void {
  const { doubtful, proven, fencedStops } = replica.notes;
  const { operation } = result;
  const { resource, task, intervalMs } = operation;
  if (intervalMs > 0 || task === "notify") return;
  const [key, primitive] = [keyOf(resource, node), configuredId(resource)];
  const known = proven.get(primitive) ?? [];
  const isUnproven = (): boolean => !known.includes(digestOf(operation));
  if (showsDefinition(result) && isUnproven())
    proven.set(primitive, [digestOf(operation), ...known].slice(0, PROVEN_PER_PRIMITIVE_MAX));
  if (showsDefinition(result)) fencedStops.delete(primitive);
  const doubt = doubtAfter(result, doubtful.get(key), isUnproven);
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  if (doubt === null) doubtful.delete(key);
  else doubtful.set(key, { ...doubt, resource, node, bootId });
}

/** Call after a command that may have ended holders without a result, or deleted primitives. */
export function pruneDoubts(replica: Replica): void {
  const { doubtful, proven, fencedStops } = replica.notes;
  for (const [key, copy] of doubtful) if (isOver(replica, copy)) doubtful.delete(key);
  const { topOf } = resourceIndex(replica);
  for (const noted of [proven, fencedStops])
    for (const id of noted.keys())
      if (!topOf.has(id) && !replica.ledger.holders.has(id)) noted.delete(id);
}

type Doubt = Omit<DoubtfulCopy, keyof Place | "bootId">;

function doubtAfter(
  result: OperationResult,
  earlier: Doubt | undefined,
  isUnproven: () => boolean,
): Doubt | null {
  const { operation, rc } = result;
  const { task, targetRc } = operation;
  if (!isFailure(result) || evidenceOf(result) === "stopped") return null;
  if (task === "stop") return doubtAfterStop(result, earlier);
  const isRejected = isRejection(rc) && isUnproven();
  if (task === "start")
    return isRejected
      ? { isUnexpected: true, blocks: "rejection", followsStart: "rejected" }
      : null;
  if (!isProbe(operation) || rc === OCF_EXIT.promotedFailed) return null;
  if (isRejection(rc) && !isRejected) return null;
  const isUnexpected =
    earlier?.isUnexpected ?? (!hasHolder(operation) && targetRc === OCF_EXIT.notRunning);
  const origin = {
    isUnexpected,
    digest: earlier?.digest ?? operationDigest(operation.parameters),
    ...(earlier?.followsStart && { followsStart: earlier.followsStart }),
  };
  if (rc === OCF_EXIT.possiblyRunning || earlier?.blocks === "always")
    return { ...origin, blocks: "always" };
  const followsMaintenance = isRecheck(operation) || earlier?.followsMaintenance === true;
  const blocks = isRejected ? "rejection" : null;
  return { ...origin, blocks, ...(followsMaintenance && { followsMaintenance }) };
}

function doubtAfterStop({ operation, rc }: OperationResult, earlier?: Doubt): Doubt | null {
  const [rule] = rc === OCF_EXIT.stopBlocked ? conditionsOf(operation) : [];
  const known = earlier ?? (rule && DOUBTS_BY_RULE[rule]);
  if (known === undefined) return null;
  const { isDeferred: _over, ...doubt } = known;
  if (rule === "failed-probe") return { ...doubt, isDeferred: true };
  const isBlocked = rc === OCF_EXIT.stopBlocked || rc === OCF_EXIT.neverRun;
  const fences = !isBlocked && (operation.meta["on_fail"] ?? "fence") === "fence";
  return { ...doubt, ...(fences && { isFatal: true }) };
}

/** A confirmed stop does not end the record: the next probe and stop may fail in the same way. */
function isOver(replica: Replica, { resource, node, bootId }: DoubtfulCopy): boolean {
  if (replica.nodes.get(node)?.bootId !== bootId) return true;
  const isHeld = holdersOf(replica.ledger, resource).some((holder) => holder.node === node);
  return !isHeld && !resourceIndex(replica).topOf.has(configuredId(resource));
}

function digestOf({ agent, parameters }: Operation): string {
  return `${agent.class}:${agent.provider}:${agent.type} ${operationDigest(parameters)}`;
}

function keyOf(resource: ResourceId, node: NodeName): string {
  return `${resource} ${node}`;
}
