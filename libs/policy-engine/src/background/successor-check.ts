/**
 * Checks whether this node's copies are current, while a primary runs on a detached node. The cut
 * may have stopped the replication too, and promotion scores show that only at the next monitor.
 */
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { isPromotedOn, resourceIndex } from "@quorate/replica";
import { addressedServices } from "../resource-state/addressed-services.ts";
import type { CheckReplication } from "./replication-check.ts";
import type { TaskContext } from "./task-context.ts";

const INTERVAL_MS = 5_000;

export class SuccessorCheck {
  readonly #context: TaskContext;
  readonly #check: CheckReplication;
  readonly #onResult: () => void;
  #behind: readonly ResourceId[] | null = null;
  #detached = "";
  /** Counts the changes of `#detached`, which outdate a check in progress. */
  #episode = 0;
  #dueMs: MonotonicMs = 0;
  #isChecking = false;

  constructor(context: TaskContext, check: CheckReplication, onResult: () => void) {
    this.#context = context;
    this.#check = check;
    this.#onResult = onResult;
  }

  /** The clones whose copy here is not current, or null if that is unknown. */
  get behind(): readonly ResourceId[] | null {
    return this.#behind;
  }

  /** `detached` has the nodes whose grace period has ended. A result outlasts their demotion. */
  update(detached: readonly NodeName[]): void {
    const { node, timers } = this.#context;
    if (detached.join() !== this.#detached) {
      this.#detached = detached.join();
      this.#episode += 1;
      this.#behind = null;
      this.#dueMs = 0;
    }
    if (this.#isChecking || detached.length === 0 || timers.nowMs() < this.#dueMs) return;
    const [clones, episode] = [this.#clonesPromotedOn(detached), this.#episode];
    if (clones.length === 0) return;
    this.#isChecking = true;
    this.#check((copies) => {
      this.#isChecking = false;
      if (episode !== this.#episode) return;
      this.#dueMs = timers.nowMs() + INTERVAL_MS;
      // A check that overlaps the demotion finds no primary to compare with
      const judged = this.#clonesPromotedOn(detached).filter((id) => clones.includes(id));
      if (judged.length === 0) return;
      const isBehind = (id: ResourceId): boolean =>
        copies.some((one) => one.resource === id && one.node === node && one.state !== "current");
      const others = this.#behind?.filter((id) => !judged.includes(id)) ?? [];
      this.#behind = [...others, ...judged.filter(isBehind)].toSorted();
      this.#onResult();
    });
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
