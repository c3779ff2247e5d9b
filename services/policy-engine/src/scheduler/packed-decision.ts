/**
 * A thread deserialises each message at once, and all waiting messages in one turn. So the long
 * lists of a decision travel as bytes, which the policy loop's thread reads in slices.
 */
import { deserialize, serialize } from "node:v8";
import type { DecisionInBrief, ServiceOutlook } from "@quorate/policy-engine";

export interface Decided {
  readonly decision: DecisionInBrief;
  /** Null for a decision that was made without quorum. */
  readonly outlook: ServiceOutlook | null;
}

export interface PackedDecision extends Decided {
  /** Each slice belongs at the end of `list`, which is one of the lists in this message. */
  readonly rest?: readonly { readonly list: unknown[]; readonly slice: Uint8Array }[];
}

const SLICE_ITEMS = 500;

export function packDecision({ decision, outlook }: Decided): PackedDecision {
  const rest: { list: unknown[]; slice: Uint8Array }[] = [];
  const headOf = <T>(items: readonly T[]): T[] => {
    const list = items.slice(0, SLICE_ITEMS);
    for (let at = SLICE_ITEMS; at < items.length; at += SLICE_ITEMS)
      rest.push({ list, slice: serialize(items.slice(at, at + SLICE_ITEMS)) });
    return list;
  };
  const { graph, assignments, actions } = decision;
  return {
    decision: {
      ...decision,
      graph: { ...graph, actions: headOf(graph.actions) },
      assignments: headOf(assignments),
      actions: headOf(actions),
    },
    outlook: outlook && { ...outlook, shortfalls: headOf(outlook.shortfalls) },
    rest,
  };
}

/** Completes the lists in place. */
export function* unpackDecision({ rest = [] }: PackedDecision): Generator<void, void> {
  for (const { list, slice } of rest) {
    yield;
    list.push(...(deserialize(slice) as unknown[]));
  }
}
