import type { PlannedAction } from "./working-types.ts";

/** Holds all actions that one scheduler run plans. */
export class ActionTable {
  /** All actions, oldest first, indexed by `PlannedAction.index`. */
  readonly all: PlannedAction[] = [];
  /** Actions that belong to no resource, by lower-case key. */
  readonly #ofCluster = new Map<string, PlannedAction>();

  /** Looks up an action that belongs to no resource, such as a fencing. */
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
