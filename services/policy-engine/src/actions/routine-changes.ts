/** Computes the changes for routine actions on resources and nodes, with the planner of the CLI. Pure. */
import {
  type Cib,
  type CibOperation,
  findResource,
  findTag,
  hasTransientAttribute,
  nodeOperation,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { type Facts, type Intent, type Plan, metaIntent, plan } from "@quorate/operations";
import type { Replica } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import type { StatusChange } from "./status-changes.ts";

export interface Changes {
  readonly operations: readonly CibOperation[];
  /** Submitted after the operations. */
  readonly status?: StatusChange;
  readonly warnings?: readonly string[];
}

type Optional<T> = T | null | undefined;

export interface MoveOrder {
  readonly resource: string;
  /** If absent, the resource is banned from its current node. */
  readonly node?: Optional<string>;
  readonly lifetimeMs?: Optional<number>;
  readonly isBan?: boolean;
}

const HOUR_MS = 3_600_000;
/** Dates in a CIB have four-digit years. */
const END_MS_MAX = Date.UTC(9999, 0);

export function moveChanges(
  { cib, nodes }: Pick<Replica, "cib" | "nodes">,
  { resource, node, lifetimeMs, isBan = false }: MoveOrder,
  nowMs: number,
): Changes & { readonly endMs: number | null } {
  if (node !== undefined && node !== null && !nodes.has(node)) throw noNode(node);
  const endMs = lifetimeMs === 0 ? null : nowMs + (lifetimeMs ?? HOUR_MS);
  if (endMs !== null && endMs >= END_MS_MAX) {
    throw new QuorateError(
      "QUORATE_USAGE",
      "the lifetime is too long; use 0 to keep the move until ClearMoves is called",
    );
  }
  const intent = { kind: isBan ? "ban" : "move", resource, node: node ?? null, endMs } as const;
  return { ...changesOf(cib, resource, intent, nowMs), endMs };
}

export function clearChanges(cib: Cib, resource: string): Changes {
  return changesOf(cib, resource, { kind: "clear", resource });
}

export function enableChanges(cib: Cib, resource: string, enabled: boolean): Changes {
  const role = enabled ? "Started" : "Stopped";
  return changesOf(cib, resource, metaIntent([resource], ["target-role", role]));
}

/**
 * `nowMs` matters only for a move.
 * @throws QuorateError if an intent is refused
 */
export function planned(
  cib: Cib,
  intents: readonly Intent[],
  { nowMs = 0, ...more }: Partial<Omit<Facts, "state">> = {},
): Plan {
  const result = plan(cib.root, intents, { nowMs, state: () => readState(cib, nowMs), ...more });
  if (result.ok) return result.value;
  throw new QuorateError(result.error.errorCode, result.error.message);
}

function changesOf(cib: Cib, resource: string, intent: Intent, nowMs = 0): Changes {
  // The planner would suggest similar ids, which the caller may not be allowed to read
  if ((findResource(cib.root, resource) ?? findTag(cib.root, resource)) === null)
    throw new QuorateError("QUORATE_NOT_FOUND", `the CIB has no resource ${resource}`);
  const { changes, warnings } = planned(cib, [intent], { nowMs });
  return { operations: changes, warnings };
}

export function standbyChanges(cib: Cib, node: string, standby: boolean): Changes {
  return nodeModeChanges(cib, { node, name: "standby", value: standby ? "on" : "off" });
}

export function maintenanceChanges(
  cib: Cib,
  { node, resource }: { readonly node?: Optional<string>; readonly resource?: Optional<string> },
  maintenance: boolean,
): Changes {
  const value = String(maintenance);
  if (node === "" || resource === "" || (node && resource))
    throw new QuorateError(
      "QUORATE_USAGE",
      "name a node, a resource, or neither for the whole cluster",
    );
  if (node) return nodeModeChanges(cib, { node, name: "maintenance", value });
  if (resource) return changesOf(cib, resource, metaIntent([resource], ["maintenance", value]));
  const settings = new Map([["maintenance-mode", value]]);
  return { operations: planned(cib, [{ kind: "property", settings }]).changes };
}

function nodeModeChanges(
  { root }: Cib,
  { node, name, value }: Readonly<Record<"node" | "name" | "value", string>>,
): Changes {
  const operation = nodeOperation(root, { node, name, value });
  if (operation === null) throw noNode(node);
  if (!hasTransientAttribute(root, node, name)) return { operations: [operation] };
  // A transient attribute would override the permanent one, so it is removed
  return { operations: [operation], status: { kind: "attribute", node, name, value: null } };
}

function noNode(node: string): QuorateError {
  return new QuorateError("QUORATE_NOT_FOUND", `the CIB has no node ${node}`);
}
