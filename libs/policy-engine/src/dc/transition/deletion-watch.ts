/** Tells the DC when the stops of deleted resources have freed their users or successors. */
import { type DeletionState, isAwaited, isStopping } from "../../snapshot/deleted-holders.ts";
import { deletionProgress } from "../../snapshot/with-deleted.ts";

export class DeletionWatch {
  readonly #replica: DeletionState;
  #planned = { phases: "", progress: "" };

  constructor(replica: DeletionState) {
    this.#replica = replica;
  }

  /** Call before every scheduler run. */
  onInput(): void {
    this.#planned = { phases: this.#phases(), progress: deletionProgress(this.#replica) };
  }

  /** A running transition is replaced only after a deletion's last stop, and not after each. */
  outdatesPlan(isTransitionRunning: boolean): boolean {
    const { phases, progress } = this.#planned;
    if (phases === "") return false;
    const isCurrent =
      phases === this.#phases() &&
      (isTransitionRunning || progress === deletionProgress(this.#replica));
    if (!isCurrent) this.onInput();
    return !isCurrent;
  }

  #phases(): string {
    const replica = this.#replica;
    return replica.deletions
      .map((one) => [
        one.index,
        isAwaited(replica, one),
        one.primitives.some((primitive) => isStopping(replica, primitive)),
      ])
      .join(" ");
  }
}
