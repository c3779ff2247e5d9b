/**
 * Remembers the copies for which the only evidence is a failure, and the definitions that have run.
 * Source: docs/internals/interlock.md.
 */
import type { BootId, NodeName, ResourceId } from "@quorate/core";
import {
  BLOCKS_META,
  type Blocking,
  type Operation,
  type OperationResult,
  hasHolder,
  isFailure,
  isProbe,
  isRejection,
} from "@quorate/executor";
import { OCF_EXIT, operationDigest } from "@quorate/ocf";
import { showsDefinition } from "./holder-definitions.ts";
import { evidenceOf } from "./holder-evidence.ts";
import { holdersOf } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import { resourceHistory } from "./status-section.ts";

/** A copy whose last probe has failed, or whose definition the agent has rejected. */
export interface DoubtfulCopy {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly bootId: BootId | null;
  /** True if the resource was not known on the node before that failure. */
  readonly isUnexpected: boolean;
  /** When a failure of its stop blocks the resource, instead of having the node fenced. */
  readonly blocks: Blocking | null;
}

const PROVEN_PER_PRIMITIVE_MAX = 8;

export function doubtfulCopy(
  { notes }: Pick<Replica, "notes">,
  { resource, node }: Pick<DoubtfulCopy, "resource" | "node">,
): DoubtfulCopy | undefined {
  return notes.doubtful.get(keyOf(resource, node));
}

/** Call for every result that was not cancelled, in the order of the calls. */
export function noteDoubt(replica: Replica, node: NodeName, result: OperationResult): void {
  const { doubtful, proven } = replica.notes;
  const { operation } = result;
  const { resource, task, intervalMs } = operation;
  if (intervalMs > 0 || task === "notify") return;
  const [key, primitive] = [keyOf(resource, node), configuredId(resource)];
  const known = proven.get(primitive) ?? [];
  const isUnproven = (): boolean => !known.includes(digestOf(operation));
  if (showsDefinition(result) && isUnproven())
    proven.set(primitive, [digestOf(operation), ...known].slice(0, PROVEN_PER_PRIMITIVE_MAX));
  const doubt = doubtAfter(result, doubtful.get(key), isUnproven);
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  if (doubt === null) doubtful.delete(key);
  else doubtful.set(key, { resource, node, bootId, ...doubt });
}

/** Call after a command that may have ended holders without a result, or deleted primitives. */
export function pruneDoubts(replica: Replica): void {
  const { doubtful, proven } = replica.notes;
  for (const [key, one] of doubtful) if (isOver(replica, one)) doubtful.delete(key);
  const { topOf } = resourceIndex(replica);
  for (const id of proven.keys())
    if (!topOf.has(id) && !replica.ledger.holders.has(id)) proven.delete(id);
}

type Doubt = Pick<DoubtfulCopy, "isUnexpected" | "blocks">;

function doubtAfter(
  result: OperationResult,
  earlier: Doubt | undefined,
  isUnproven: () => boolean,
): Doubt | null {
  const { operation, rc } = result;
  const { task, meta, targetRc } = operation;
  if (!isFailure(result) || evidenceOf(result) === "stopped") return null;
  if (task === "stop") {
    // An agent may ask for the block itself, and a claim may lack the result that caused it
    const blocks = (meta[BLOCKS_META] as Blocking | undefined) ?? null;
    if (rc !== OCF_EXIT.stopBlocked) return earlier ?? null;
    return earlier ?? (blocks === null ? null : { isUnexpected: true, blocks });
  }
  const isRejected = isRejection(rc) && isUnproven();
  if (task === "start") return isRejected ? { isUnexpected: true, blocks: "rejection" } : null;
  if (!isProbe(operation) || rc === OCF_EXIT.promotedFailed) return null;
  // The scheduler reads "invalid parameter" as stopped, and "not configured" as a fatal failure
  if (rc === OCF_EXIT.invalidParameter || (isRejection(rc) && !isRejected)) return null;
  const isUnexpected =
    earlier?.isUnexpected ?? (!hasHolder(operation) && targetRc === OCF_EXIT.notRunning);
  if (rc === OCF_EXIT.possiblyRunning || earlier?.blocks === "always")
    return { isUnexpected, blocks: "always" };
  return { isUnexpected, blocks: isRejected ? "rejection" : null };
}

/** True once the boot has ended, or an administrator has confirmed the stop. */
function isOver(replica: Replica, { resource, node, bootId }: DoubtfulCopy): boolean {
  if (replica.nodes.get(node)?.bootId !== bootId) return true;
  const isHeld = holdersOf(replica.ledger, resource).some((one) => one.node === node);
  return !isHeld && resourceHistory(replica.cib, node, resource) === null;
}

function digestOf({ agent, parameters }: Operation): string {
  return `${agent.class}:${agent.provider}:${agent.type} ${operationDigest(parameters)}`;
}

function keyOf(resource: ResourceId, node: NodeName): string {
  return `${resource} ${node}`;
}
