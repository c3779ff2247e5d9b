/** On the DC, deletes the leased move constraints that their clients have stopped renewing. */
import {
  type Cib,
  type MoveInForce,
  leasedMoves,
  replaceOperation,
  withoutChild,
} from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import { withoutConstraint } from "@quorate/scheduler";
import { type TaskContext, isDc } from "./task-context.ts";

const RETRY_MS = 5_000;

export class MoveLeaseWatch {
  readonly #context: TaskContext;
  #seen: { readonly cib: Cib; readonly moves: readonly MoveInForce[] } | null = null;
  #notBeforeMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  tick(): void {
    const { engine, timers, log, submit } = this.#context;
    if (!isDc(this.#context) || timers.nowMs() < this.#notBeforeMs) return;
    const { cib } = engine.replica;
    if (this.#seen?.cib !== cib) this.#seen = { cib, moves: leasedMoves(cib.root) };
    const atMs = timers.wallMs();
    const expired = this.#seen.moves.find(({ endMs }) => endMs !== null && endMs <= atMs);
    if (expired === undefined) return;
    // Unlike a deletion by id, a replacement is refused if a new move has taken that id meanwhile
    const { root } = withoutConstraint(expired.id)(cib);
    const operation = replaceOperation(withoutChild(root, "status", null));
    this.#notBeforeMs = timers.nowMs() + RETRY_MS;
    submit({ kind: "cib", atMs, by: "the DC", operation }, (error) => {
      if (error !== null) log.info({ why: error.message }, `cannot delete ${expired.id} yet`);
    });
  }
}
