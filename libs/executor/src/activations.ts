/**
 * Keeps the order of stops without quorum. The policy-engine plans them from results, and so does
 * not know of a start that is still running. Source: ADR 0010.
 */
import type { ResourceId } from "@quorate/core";
import type { Operation } from "./types.ts";

/** Lists the configured ids of the primitives that may depend on the operation's resource. */
const TIED_META = "quorate_tied";
const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_to", "migrate_from"]);

/** True if the operation may leave a resource active that the committed CIB shows as stopped. */
export function isActivation({ task }: Operation): boolean {
  return ACTIVATING.has(task);
}

export function withTies(operation: Operation, tied: readonly ResourceId[]): Operation {
  if (tied.length === 0) return operation;
  return { ...operation, meta: { ...operation.meta, [TIED_META]: tied.join(" ") } };
}

export function withoutTies(operation: Operation): Operation {
  const { [TIED_META]: _tied, ...meta } = operation.meta;
  return { ...operation, meta };
}

/** Returns an operation in `open` that must end before this one is accepted, or null. */
export function tiedActivation({ meta }: Operation, open: readonly Operation[]): Operation | null {
  const tied = new Set(meta[TIED_META]?.split(" "));
  const isTied = ({ resource }: Operation): boolean => tied.has(resource.replace(/:\d+$/, ""));
  // The plan knows of a guest that is leaving, and its migration may hang in the partition
  return open.find((one) => isActivation(one) && one.task !== "migrate_to" && isTied(one)) ?? null;
}
