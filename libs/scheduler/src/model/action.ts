/** What is planned beside the actions themselves: orderings and their effects (3-actions F, U). */
import type { PlannedAction, Resource } from "./objects.ts";

/** Gives an action something more to tell whoever performs it. */
export function tell(action: PlannedAction, name: string, value: string): void {
  (action.extraMeta ??= new Map()).set(name, value);
}

/**
 * An ordering kept until all actions exist; applied then to those that are planned as the task.
 * Tasks are never recurring.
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

/** What an ordering does beside ordering. Names follow 3-actions U8. */
export const ORDER = {
  /** Order only, when both are done. */
  optional: 0x1,
  /** First required: next required. */
  impliesThen: 0x2,
  /** Written the other way round; keeps a live migration from happening. */
  impliesFirst: 0x4,
  /** First cannot run: next cannot. */
  runnableLeft: 0x8,
  /** Stop and start of one resource, and stops inside a group. */
  restart: 0x10,
  promotedImpliesFirst: 0x20,
  /** First is shown when next is required, and the reverse. */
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
  /** A probe that has to wait for what it looks into; not when that runs already. */
  probe: 0x100000,
} as const;
