/** Lets libs/health read the scores, orderings and actions behind a decision. */
import { assert } from "@quorate/core";
import type { Cluster } from "../model/cluster.ts";
import type { Decision } from "../types.ts";

/** The private field keeps the cyclic state out of messages, comparisons and JSON. */
export class WorkingState {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get cluster(): Cluster {
    return this.#cluster;
  }

  toJSON(): undefined {
    return undefined;
  }
}

/** The caller must not change the result. */
export function workingStateOf({ working }: Decision): Cluster {
  assert(working instanceof WorkingState, "the decision was made in this thread");
  return working.cluster;
}
