/**
 * An episode is the work on one set of tied resources, which may take several transitions. A
 * recovery stays one throughout its episode, and waits only once for a node that does not answer.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { mandatorySets, topOf } from "../../resource-state/related-resources.ts";

export interface Episode {
  isRecovery: boolean;
  /** The looks that are not repeated. The caller chooses the keys. */
  readonly missed: Set<string>;
  activeAtMs: MonotonicMs;
}

/** An episode ends when its resources have had no operation for this long. */
const PAUSE_MS_MAX = 10_000;

export class Episodes {
  readonly #replica: Replica;
  readonly #episodes = new Map<ResourceId, Episode>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Returns the resource's episode, which it begins if necessary. */
  join(resource: ResourceId, nowMs: MonotonicMs): Episode {
    const key = this.#keyOf(resource);
    if (!this.#episodes.has(key))
      this.#episodes.set(key, { isRecovery: false, missed: new Set(), activeAtMs: nowMs });
    return this.#episodes.get(key)!;
  }

  isRecovering(resource: ResourceId): boolean {
    return this.#episodes.get(this.#keyOf(resource))?.isRecovery === true;
  }

  /** Call for a resource that has an operation to come, in progress, or just ended. */
  prolong(resource: ResourceId, nowMs: MonotonicMs): void {
    if (this.#episodes.size === 0) return;
    const episode = this.#episodes.get(this.#keyOf(resource));
    if (episode !== undefined) episode.activeAtMs = nowMs;
  }

  endPaused(nowMs: MonotonicMs): void {
    this.end(({ activeAtMs }) => nowMs - activeAtMs > PAUSE_MS_MAX);
  }

  end(isOver: (episode: Episode) => boolean): void {
    for (const [key, episode] of this.#episodes) {
      if (!isOver(episode)) continue;
      episode.missed.clear();
      this.#episodes.delete(key);
    }
  }

  #keyOf(resource: ResourceId): ResourceId {
    return mandatorySets(this.#replica)(topOf(this.#replica, resource));
  }
}
