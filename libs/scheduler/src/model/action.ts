/**
 * Orderings between planned actions, and the flags that define their effects (see
 * libs/scheduler/rules/3-actions.md F, U).
 */
import type { PlannedAction, Resource } from "./working-types.ts";

/** Sets an extra meta attribute, which is passed to the component that executes the action. */
export function setExtraMeta(action: PlannedAction, name: string, value: string): void {
  (action.extraMeta ??= new Map()).set(name, value);
}

/**
 * An ordering that is stored until all actions have been planned. Each side (`first` and `next`) is
 * either one action, or a resource and a task, which together select all matching non-recurring
 * actions.
 */
export interface StoredOrdering {
  readonly firstResource: Resource | null;
  readonly firstTask: string | null;
  readonly firstAction: PlannedAction | null;
  readonly nextResource: Resource | null;
  readonly nextTask: string | null;
  readonly nextAction: PlannedAction | null;
  readonly flags: number;
}

/**
 * Bit flags for the effects of an ordering between a `first` and a `next` action (see
 * libs/scheduler/rules/3-actions.md U8).
 */
export const ORDER = {
  /** If both actions run, `first` runs before `next`. The flag has no other effect. */
  optional: 0x1,
  /** If `first` is required, `next` is required too. */
  impliesThen: 0x2,
  /**
   * Marks the reverse (stop) direction of an ordering. An ordering with this flag can prevent a
   * live migration.
   */
  impliesFirst: 0x4,
  /** If `first` is unrunnable, `next` is unrunnable too. */
  runnableLeft: 0x8,
  /**
   * Orders a resource's stop before its start, or the stops within a group. If `next` is required,
   * `first` becomes required too.
   */
  restart: 0x10,
  promotedImpliesFirst: 0x20,
  /**
   * With `printFirst`, the graph includes `first` whenever `next` is required. With `printThen`,
   * the graph includes `next` whenever `first` is required.
   */
  printFirst: 0x40,
  printThen: 0x80,
  oneOrMore: 0x100,
  asymmetrical: 0x200,
  load: 0x400,
  antiColocation: 0x800,
  serialize: 0x1000,
  keep: 0x2000,
  sameNode: 0x4000,
  cancelsFirst: 0x8000,
  impliesFirstMigratable: 0x10000,
  pseudoLeft: 0x20000,
  notMigrating: 0x40000,
  impliesThenOnNode: 0x80000,
  /**
   * The `next` action is a probe that waits for the start of a container. The flag is ignored if
   * the container already runs.
   */
  probe: 0x100000,
} as const;
