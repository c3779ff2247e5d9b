/**
 * The state after the last entry of this node's log, committed or not. The peer may have committed
 * and acted on entries that this node holds but has not applied, and a peer failover commits them
 * all.
 */
import type { LogIndex } from "@quorate/core";
import type { LogPosition } from "@quorate/raft";
import {
  type Replica,
  applyCommand,
  createReplica,
  restoreReplica,
  stateOf,
} from "@quorate/replica";
import type { TwoNodeContext } from "./context.ts";

type LogContext = Pick<TwoNodeContext, "codec" | "consensus" | "replica">;

export class LogEnd {
  readonly #context: LogContext;
  /** A copy of the replica, with the term of the last entry that was applied to the copy. */
  #ahead: { readonly replica: Replica; readonly term: number } | null = null;

  constructor(context: LogContext) {
    this.#context = context;
  }

  get position(): LogPosition {
    const { consensus } = this.#context;
    const index = consensus.lastIndex;
    return { index, term: consensus.termAt(index)! };
  }

  /** The result must not be changed. It is the replica itself if every entry has been applied. */
  get state(): Replica {
    return this.stateAt(this.#context.consensus.lastIndex);
  }

  /**
   * Returns the state after an entry, from the last applied one on. It is valid until the next
   * call.
   */
  stateAt(lastIndex: LogIndex): Replica {
    const { codec, consensus, replica } = this.#context;
    if (lastIndex <= replica.applied) return replica;
    const copy = this.#reusableCopy(lastIndex) ?? copyOf(replica);
    for (let index = copy.applied + 1; index <= lastIndex; index += 1) {
      const { data } = consensus.entry(index)!;
      copy.applied = index;
      if (data.length > 0) applyCommand(copy, index, codec.peek?.(data) ?? codec.decode(data));
    }
    this.#ahead = { replica: copy, term: consensus.termAt(lastIndex)! };
    return copy;
  }

  /** Releases the copy. */
  forget(): void {
    this.#ahead = null;
  }

  #reusableCopy(lastIndex: LogIndex): Replica | null {
    if (this.#ahead === null || this.#ahead.replica.applied > lastIndex) return null;
    const { consensus, replica } = this.#context;
    const { replica: copy, term } = this.#ahead;
    return copy.applied >= replica.applied && consensus.termAt(copy.applied) === term ? copy : null;
  }
}

function copyOf(replica: Replica): Replica {
  const copy = createReplica([], replica.cib);
  restoreReplica(copy, stateOf(replica));
  return copy;
}
