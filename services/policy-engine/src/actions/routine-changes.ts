/** Computes the changes for routine actions on resources and nodes, as the CLI makes them. Pure. */
import {
  type Cib,
  type CibOperation,
  type MoveSpec,
  clearOperation,
  enableOperation,
  findResource,
  hasTransientAttribute,
  metaOperation,
  moveOperations,
  nodeOperation,
  setPropertyOperation,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { moveSubject } from "@quorate/scheduler";
import type { StatusChange } from "./status-changes.ts";

export interface Changes {
  readonly operations: readonly CibOperation[];
  /** Submitted after the operations. */
  readonly status?: StatusChange;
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
  if (findResource(cib.root, resource) === null) throw noResource(resource);
  const subject = moveSubject(cib, nowMs, resource);
  const [current, ...others] = subject.nodes;
  const target = node ?? current;
  if (target === undefined || (!node && others.length > 0)) {
    const where = current === undefined ? "nowhere" : `on ${subject.nodes.join(", ")}`;
    throw new QuorateError("QUORATE_USAGE", `${resource} runs ${where}: specify the target node`);
  }
  if (!nodes.has(target)) throw noNode(target);
  const endMs = lifetimeMs === 0 ? null : nowMs + (lifetimeMs ?? HOUR_MS);
  if (endMs !== null && endMs >= END_MS_MAX) {
    throw new QuorateError(
      "QUORATE_USAGE",
      "the lifetime is too long; use 0 to keep the move until ClearMoves is called",
    );
  }
  const kind = node && !isBan ? "prefer" : "ban";
  const role = isBan ? "Started" : subject.role;
  const move: MoveSpec = { resource, node: target, kind, role, endMs };
  return { operations: moveOperations(cib.root, move, nowMs), endMs };
}

export function clearChanges({ root }: Cib, resource: string): Changes {
  if (findResource(root, resource) === null) throw noResource(resource);
  const operation = clearOperation(root, resource);
  return { operations: operation === null ? [] : [operation] };
}

export function enableChanges({ root }: Cib, resource: string, enabled: boolean): Changes {
  const operation = enableOperation(root, { resource, enabled });
  if (operation === null) throw noResource(resource);
  return { operations: [operation] };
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
  const operation = resource
    ? metaOperation(cib.root, { resource, name: "maintenance", value })
    : setPropertyOperation(cib.root, { name: "maintenance-mode", value });
  if (operation === null) throw noResource(resource ?? "");
  return { operations: [operation] };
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

function noResource(resource: string): QuorateError {
  return new QuorateError("QUORATE_NOT_FOUND", `the CIB has no resource ${resource}`);
}

function noNode(node: string): QuorateError {
  return new QuorateError("QUORATE_NOT_FOUND", `the CIB has no node ${node}`);
}
