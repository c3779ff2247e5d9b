/**
 * Checks whether this node's copies are current, while a primary runs on a detached node. The cut
 * may have stopped the replication too, and promotion scores show that only at the next monitor.
 */
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { isActiveOn, isPromotedOn, resourceIndex } from "@quorate/replica";
import { addressedServices } from "../resource-state/addressed-services.ts";
import type { CheckReplication } from "./replication-check.ts";
import type { TaskContext } from "./task-context.ts";

const INTERVAL_MS = 5_000;

export class SuccessorCheck {
  readonly #context: TaskContext;
  readonly #check: CheckReplication;
  readonly #onResult: () => void;
  #current: readonly ResourceId[] = [];
  #detached = "";
  /** Counts the changes of `#detached`, which outdate a check in progress. */
  #episode = 0;
  #dueMs: MonotonicMs = 0;
  #isNeeded = false;
  #isChecking = false;

  constructor(context: TaskContext, check: CheckReplication, onResult: () => void) {
    this.#context = context;
    this.#check = check;
    this.#onResult = onResult;
  }

  /** The clones whose copy here is known to be current. */
  get current(): readonly ResourceId[] {
    return this.#current;
  }

  /** True if a primary is on a detached node, and its next check is due. */
  get isDue(): boolean {
    return this.#isNeeded && !this.#isChecking && this.#context.timers.nowMs() >= this.#dueMs;
  }

  /** `detached` has the nodes whose grace period has ended. A result outlasts their demotion. */
  update(detached: readonly NodeName[]): void {
    const { node, timers } = this.#context;
    if (detached.join() !== this.#detached) {
      this.#detached = detached.join();
      this.#episode += 1;
      this.#current = [];
      this.#dueMs = 0;
    }
    this.#current = this.#current.filter((clone) => this.#runsHere(clone));
    const clones = detached.length === 0 ? [] : this.#clonesPromotedOn(detached);
    const episode = this.#episode;
    this.#isNeeded = clones.length > 0;
    if (!this.isDue) return;
    this.#isChecking = true;
    this.#check((copies) => {
      this.#isChecking = false;
      this.#onResult();
      if (episode !== this.#episode) return;
      this.#dueMs = timers.nowMs() + INTERVAL_MS;
      // A check that overlaps the demotion finds no primary to compare with
      const judged = this.#clonesPromotedOn(detached).filter((id) => clones.includes(id));
      // For an agent without a check, only its promotion scores decide
      const isCurrent = (clone: ResourceId): boolean => {
        const all = copies.filter(({ resource }) => resource === clone);
        const own = all.filter((one) => one.node === node);
        return (
          all.length === 0 || (own.length > 0 && own.every(({ state }) => state === "current"))
        );
      };
      const others = this.#current.filter((id) => !judged.includes(id));
      const found = judged.filter((clone) => this.#runsHere(clone) && isCurrent(clone));
      this.#current = [...others, ...found].toSorted();
    });
  }

  #runsHere(clone: ResourceId): boolean {
    const { node, engine } = this.#context;
    const primitives = resourceIndex(engine.replica).primitivesOf.get(clone) ?? [];
    return primitives.some((id) => isActiveOn(engine.replica.cib, id, node));
  }

  #clonesPromotedOn(nodes: readonly NodeName[]): readonly ResourceId[] {
    const { replica } = this.#context.engine;
    const { primitivesOf } = resourceIndex(replica);
    return addressedServices(replica.cib)
      .flatMap(({ primaries }) => primaries)
      .filter((clone) =>
        primitivesOf
          .get(clone)
          ?.some((id) => nodes.some((node) => isPromotedOn(replica.cib, id, node))),
      );
  }
}
