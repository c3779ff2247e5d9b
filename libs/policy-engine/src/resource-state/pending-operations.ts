/**
 * The slow operations that are in progress, for the status of every node. The DC lists them in a
 * private attribute of the node that runs them. No decision depends on this list.
 */
import { attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { type Replica, resourceHistory, transientAttribute } from "@quorate/replica";
import { privateName } from "../node-state/private-attributes.ts";

export const PENDING_ATTRIBUTE: string = privateName("quorate-pending-operations");

const LISTED_MAX = 64;

export interface PendingOperation {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly task: string;
}

/** Returns the attribute's value, or null if there are no operations. */
export function pendingText(operations: readonly Operation[]): string | null {
  const lines = operations.map((one) => `${one.task} ${one.resource} ${one.transitionKey}`);
  return lines.length === 0 ? null : lines.toSorted().slice(0, LISTED_MAX).join(",");
}

/** Omits operations whose result is recorded, because the DC updates its list a little later. */
export function pendingOperations({ cib, view }: Replica): PendingOperation[] {
  return view.members.flatMap(({ node }) =>
    (transientAttribute(cib, node, PENDING_ATTRIBUTE)?.split(",") ?? []).flatMap((line) => {
      const [task = "", resource = "", key] = line.split(" ");
      const entries = resourceHistory(cib, node, resource)?.children ?? [];
      const hasEnded = entries.some((entry) => attribute(entry, "transition-key") === key);
      return hasEnded ? [] : [{ node, resource, task }];
    }),
  );
}
