/** Counts the actions in flight against one limit: the cluster's, or a node's. */

/** This many quick actions count as one. */
const QUICK_PER_SLOT = 8;

export class ActionLimit {
  readonly #slots: number;
  readonly #actionsMax: number;
  #slow = 0;
  #quick = 0;

  /** Quick actions share slots, until `actionsMax` actions are in flight. */
  constructor({ slots, actionsMax }: { readonly slots: number; readonly actionsMax: number }) {
    this.#slots = slots;
    this.#actionsMax = actionsMax;
  }

  get hasRoom(): boolean {
    const used = this.#slow + this.#quick / QUICK_PER_SLOT;
    return used < this.#slots && this.#slow + this.#quick < this.#actionsMax;
  }

  count(change: 1 | -1, isQuick: boolean): void {
    if (isQuick) this.#quick += change;
    else this.#slow += change;
  }
}
