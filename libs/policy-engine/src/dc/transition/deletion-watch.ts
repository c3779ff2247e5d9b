/** Tells the DC when the stops of deleted resources have freed their users or successors. */
import { type DeletionState, isAwaited, isStopping } from "../../snapshot/deleted-holders.ts";

export class DeletionWatch {
  readonly #replica: DeletionState;
  #planned = "";

  constructor(replica: DeletionState) {
    this.#replica = replica;
  }

  /** Call before every scheduler run. */
  onInput(): void {
    const replica = this.#replica;
    this.#planned = replica.deletions
      .map((deletion) => [
        deletion.index,
        isAwaited(replica, deletion),
        deletion.primitives.some((primitive) => isStopping(replica, primitive)),
      ])
      .join(" ");
  }

  /** True once after a deletion's last stop. */
  outdatesPlan(): boolean {
    const planned = this.#planned;
    if (planned !== "") this.onInput();
    return this.#planned !== planned;
  }
}
