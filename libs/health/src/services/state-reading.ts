/** Keeps a reading of the cluster's state, which takes time in proportion to the CIB. */
import type { Cib } from "@quorate/cib";
import { type MonotonicMs, type Steps, type Time, runAtOnce } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { type Amendment, type ClusterState, readStateInSteps } from "@quorate/scheduler";

/** In a large cluster, reading the state is too costly for every second of a transition. */
const AGE_MS_MAX = 5_000;

/** Returns the amendments with which the scheduler reads an input. */
type Assumptions = (input: Cib) => readonly Amendment[];

export class StateReading {
  readonly #inputOf: (replica: Replica) => Cib;
  readonly #assumptionsOf: Assumptions;
  #read: { readonly cib: Cib; readonly state: ClusterState; readonly atMs: MonotonicMs } | null =
    null;
  #renewal: Steps<void> | null = null;

  /** `inputOf` returns the scheduler's input. */
  constructor(inputOf: (replica: Replica) => Cib, assumptionsOf: Assumptions = () => []) {
    this.#assumptionsOf = assumptionsOf;
    this.#inputOf = inputOf;
  }

  current(replica: Replica, time: Time): ClusterState {
    if (this.#read?.cib !== replica.cib) {
      this.#renewal = null;
      runAtOnce(this.#renew(replica, time));
    }
    return this.#read!.state;
  }

  /**
   * Returns the last reading, and begins to renew it if it is old. A large cluster then needs calls
   * of `advance`, and has no first reading before they end.
   */
  recent(replica: Replica, time: Time): ClusterState | null {
    const read = this.#read;
    const isOld =
      read === null || (read.cib !== replica.cib && time.nowMs - read.atMs >= AGE_MS_MAX);
    if (isOld && this.#renewal === null) {
      this.#renewal = this.#renew(replica, time);
      this.advance();
    }
    return this.#read?.state ?? null;
  }

  get isRenewing(): boolean {
    return this.#renewal !== null;
  }

  /** Does the next slice of a renewal. */
  advance(): void {
    if (this.#renewal?.next().done === true) this.#renewal = null;
  }

  forget(): void {
    [this.#read, this.#renewal] = [null, null];
  }

  *#renew(replica: Replica, { nowMs, wallMs }: Time): Steps<void> {
    const { cib } = replica;
    const input = this.#inputOf(replica);
    const state = yield* readStateInSteps(input, wallMs, this.#assumptionsOf(input));
    this.#read = { cib, state, atMs: nowMs };
  }
}
