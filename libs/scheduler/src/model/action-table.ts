import type { PlannedAction } from "./objects.ts";

/** All actions of one decision. */
export class ActionTable {
  /** Oldest first; the place is `PlannedAction.index`. */
  readonly all: PlannedAction[] = [];
  /** Those that belong to no resource, by key without case. */
  readonly #ofCluster = new Map<string, PlannedAction>();

  /** The action of that key that belongs to no resource. */
  ofCluster(key: string): PlannedAction | undefined {
    return this.#ofCluster.get(key.toLowerCase());
  }

  add(action: PlannedAction): PlannedAction {
    this.all.push(action);
    if (action.resource !== null) action.resource.actions.push(action);
    else if (this.ofCluster(action.key) === undefined)
      this.#ofCluster.set(action.key.toLowerCase(), action);
    return action;
  }
}
