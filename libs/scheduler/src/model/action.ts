/**
 * Orderings between planned actions, and the flags that define their effects (scheduler rules
 * 3-actions F, U).
 */
import type { PlannedAction, Resource } from "./working-types.ts";

/** Sets an extra meta attribute, which is passed to the component that executes the action. */
export function setExtraMeta(action: PlannedAction, name: string, value: string): void {
  (action.extraMeta ??= new Map()).set(name, value);
}

/**
 * An ordering that is stored until all actions have been planned. Each of its two sides is either
 * one action, or a resource and task that stand for all matching non-recurring actions.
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

/** Flags for the effects of an ordering. The names follow scheduler rule 3-actions U8. */
export const ORDER = {
  /** Only orders the two actions, if both run. */
  optional: 0x1,
  /** If `first` is required, `next` is required too. */
  impliesThen: 0x2,
  /** Marks the inverse (stop) direction of an ordering. It can prevent a live migration. */
  impliesFirst: 0x4,
  /** If `first` is unrunnable, `next` is unrunnable too. */
  runnableLeft: 0x8,
  /**
   * Orders a resource's stop before its start, or the stops within a group. If `next` is required,
   * `first` becomes required too.
   */
  restart: 0x10,
  promotedImpliesFirst: 0x20,
  /** Include `first` in the graph if `next` is required. `printThen` is the reverse. */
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
  /** `next` is a probe that waits for its container to start, unless the container already runs. */
  probe: 0x100000,
} as const;
