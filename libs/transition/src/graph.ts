/**
 * The transition graph, which the scheduler produces and the DC executes. The graph is modelled on
 * Pacemaker's (Pacemaker Administration, "How transitions work"), but does not use XML.
 */
import type { NodeName, ResourceId } from "@quorate/core";

/** The zero-based index of an action in `Graph.actions`. */
export type ActionId = number;

/**
 * The component that performs the action: an executor (`rsc`), a fence device (`fence`) or the DC
 * (`cluster`). A `pseudo` action is only an ordering point.
 */
export type ActionKind = "rsc" | "fence" | "cluster" | "pseudo";

export interface Action {
  readonly id: ActionId;
  readonly kind: ActionKind;
  /**
   * The operation, such as start, stop, monitor, promote, migrate_to, cancel or clear_failcount.
   * For `fence` it is off, reboot or on.
   */
  readonly task: string;
  /**
   * The operation key `<resource>_<task>_<interval ms>`, such as `server1_fs_monitor_2000`. A fence
   * action has the key `stonith-<node>-<op>`.
   */
  readonly key: string;
  /** The node where the action runs, or the target of a `fence`. Null for most pseudo actions. */
  readonly node: NodeName | null;
  /**
   * For an action on a remote or guest node, the cluster node that executes the action over the
   * remote connection. Absent if `node` has its own executor.
   */
  readonly router?: NodeName;
  /**
   * The nodes that are down after the action succeeds, sorted by name: a fenced or leaving node,
   * its guests, or a disconnected remote node. Absent if there are none.
   */
  readonly downed?: readonly NodeName[];
  readonly resource: ResourceId | null;
  /** The interval of a recurring operation; 0 if the operation runs only once. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** OCF exit code that counts as success: 0, 7 or 8. */
  readonly targetRc: number;
  /** If true, the transition continues when this action fails (`can_fail`). */
  readonly canFail: boolean;
  readonly priority: number;
  /** Instance parameters for the agent, without the `OCF_RESKEY_` prefix. Sorted by name. */
  readonly parameters: Readonly<Record<string, string>>;
  /**
   * The `CRM_meta_*` values without the prefix, sorted by name, such as timeout, on_node and the
   * notify variables. `start_delay` is the delay before the operation, in whole milliseconds.
   */
  readonly meta: Readonly<Record<string, string>>;
  /** The resource agent of a resource action (kind `rsc`). Null for other kinds of action. */
  readonly agent: {
    readonly class: string;
    readonly provider: string | null;
    readonly type: string;
  } | null;
  /**
   * The ids of the actions that must have succeeded before this one may start, in ascending order.
   */
  readonly after: readonly ActionId[];
  /**
   * Why the action is needed, worded for administrators. Never empty for resource actions and fence
   * actions.
   */
  readonly reason: string;
}

export interface Graph {
  readonly actions: readonly Action[];
  /** Maximum number of actions in flight. If 0, the default in walk.ts applies. */
  readonly batchLimit: number;
  /**
   * Maximum number of operations in flight per node (`node-action-limit`). If absent, the DC
   * chooses.
   */
  readonly nodeActionLimit?: number;
  /** The most live migrations that a node takes part in at once. Absent: no limit. */
  readonly migrationLimit?: number;
  /**
   * The wall-clock time at which the decision may next change, or null if it does not depend on
   * time.
   */
  readonly recheckAtMs: number | null;
}

/**
 * Marks a pending start in the scheduler's input as one that the DC still waits for. The graph then
 * orders other actions after that start. The mark is never stored.
 */
export const AWAITED_ATTRIBUTE = "quorate-awaited";
